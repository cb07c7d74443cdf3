#!/usr/bin/env bash
# Races requests and timeouts inside one peer, and checks Raft's rules: races.sh [COUNT [FIRST_SEED]]
# Fray controls the thread scheduling of the real Raft implementation. Race.java, in the tests of ratis-app/consensus,
# generates each race from a seed. The default is 1000 races from a new seed. A seed reproduces the steps but not the
# exact schedule, so a failure prints what the peer sent and where its threads were stalled.
# Needs JDK 25 on x86-64, and Maven.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly FRAY_JDK=25
readonly SOURCES=$CAIRN_HOME/scripts/dev/test/races
readonly FRAY=$CAIRN_HOME/target/fray
# Fray's Maven plugin links all of the JDK's jmods, which some JDKs lack. These modules can be linked from the JDK itself.
readonly MODULES=java.base,java.logging,java.xml,java.management,java.instrument,java.naming,java.rmi,java.sql,jdk.unsupported,jdk.management
# Races do not close their servers, so a single JVM would eventually run out of file descriptors and direct memory.
readonly RACES_PER_JVM=250
# A race takes less than a second.
readonly SECONDS_PER_JVM=1200

count=${1:-1000}
first=${2:-$((RANDOM * 32768 + RANDOM))}
[[ $# -le 2 && $count =~ ^[1-9][0-9]*$ && $first =~ ^[0-9]+$ ]] || die "usage: races.sh [COUNT [FIRST_SEED]]" 2

find_jdk() {
  local home
  while IFS= read -r home; do
    if [[ -x $home/bin/jlink && $(java_major "$home") == "$FRAY_JDK" ]]; then
      say "$home"
      return
    fi
  done < <(say "${JAVA_HOME:-}"; java_homes)
  die "Fray needs JDK $FRAY_JDK; install it in /usr/lib/jvm, or set JAVA_HOME"
}

# Downloads Fray, and links a JDK with instrumented locks and threads.
prepare_fray() {
  local plugin
  rm -rf "$FRAY"
  mvn -B -ntp -q -f "$SOURCES/pom.xml" dependency:copy-dependencies -DoutputDirectory="$FRAY/lib" -Dmdep.stripVersion
  (cd "$FRAY" && "$jdk/bin/jar" xf lib/fray-jvmti-linux-x8664.jar libjvmti.so)
  plugin=$(printf '%s:' "$FRAY"/lib/{fray-instrumentation-{jdk,base},fray-runtime,asm*,kotlin-*}.jar)
  "$jdk/bin/jlink" "-J-javaagent:$FRAY/lib/fray-instrumentation-jdk.jar" "-J--module-path=${plugin%:}" "-J--class-path=${plugin%:}" \
    -J--add-modules=org.pastalab.fray.instrumentation.jdk --add-modules="$MODULES" --fray-instrumentation --output="$FRAY/jdk" >/dev/null
  touch "$FRAY/prepared"
}

# unshare_executor CLASS FIELD: writes a copy of a scheduler's source in which this static executor is an instance field.
# Fray terminates all threads after each race. A shared executor would hand the next race's tasks to those threads.
unshare_executor() {
  local source=$CAIRN_HOME/ratis-app/common/src/main/java/io/cairn/common/concurrent/$1.java
  sed -E "s/static (final [A-Za-z]+ $2 =)/\\1/" "$source" >"$work/$1.java"
  ! cmp -s "$source" "$work/$1.java" || die "$1 has no static field $2"
}

jdk=$(find_jdk)
require_maven
build_if_needed
[[ $FRAY/prepared -nt $SOURCES/pom.xml ]] || prepare_fray

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
class_path="$work/classes:$CAIRN_DIST/lib/*:$FRAY/lib/*"
tests=$CAIRN_HOME/ratis-app/consensus/src/test/java
unshare_executor PooledScheduler POOL
unshare_executor TimerScheduler TIMER
"$jdk/bin/javac" -proc:none -d "$work/classes" -cp "$class_path" \
  -sourcepath "$tests:$CAIRN_HOME/ratis-app/testing/testkit/src/main/java" "$SOURCES"/*.java "$work"/*.java

for ((seed = first; seed < first + count; seed += RACES_PER_JVM)); do
  left=$((first + count - seed))
  timeout --foreground --verbose "$SECONDS_PER_JVM" "$FRAY/jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR \
    "-javaagent:$FRAY/lib/fray-instrumentation-agent.jar" "-agentpath:$FRAY/libjvmti.so" -cp "$class_path" \
    Races "$work" "$seed" $((left < RACES_PER_JVM ? left : RACES_PER_JVM)) || die "the races from seed $seed failed"
done
say "passed: $count races, from seed $first"
