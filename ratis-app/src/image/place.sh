# shellcheck shell=bash disable=SC2034
# Defines the paths in the image, which contains only bash and Java. Source this file. scripts/dev/image.sh also uses it
# outside the image.

ROOT=${BASH_SOURCE[0]%/usr/share/cairn/*}
CAIRN_HOME=$ROOT/usr/share/cairn
JAVA_HOME=$ROOT/usr/lib/java
JAVA=$JAVA_HOME/bin/java
[[ $(<"$JAVA_HOME/release") =~ JAVA_VERSION=\"([0-9]+) ]]
JAVA_MAJOR=${BASH_REMATCH[1]}

# List the jars in name order. A class archive is valid only for the class path that it was created with, and directory
# order can change.
jars=("$CAIRN_HOME"/lib/*.jar)
CLASS_PATH=$(IFS=: && printf '%s' "${jars[*]}")

# shellcheck source=../../../scripts/lib/jvm.sh
source "$CAIRN_HOME/scripts/lib/jvm.sh"
