# shellcheck shell=bash disable=SC2034
# Where things are in the image, which has no program but bash and Java. Sourced; scripts/dev/image.sh uses it outside of the image, too.

ROOT=${BASH_SOURCE[0]%/usr/share/cairn/*}
CAIRN_HOME=$ROOT/usr/share/cairn
JAVA_HOME=$ROOT/usr/lib/java
JAVA=$JAVA_HOME/bin/java
[[ $(<"$JAVA_HOME/release") =~ JAVA_VERSION=\"([0-9]+) ]]
JAVA_MAJOR=${BASH_REMATCH[1]}

# By name: a class archive is valid only for the class path that it was created with, and the order of a directory may change.
jars=("$CAIRN_HOME"/lib/*.jar)
CLASS_PATH=$(IFS=: && printf '%s' "${jars[*]}")

# shellcheck source=../../../scripts/lib/jvm.sh
source "$CAIRN_HOME/scripts/lib/jvm.sh"
