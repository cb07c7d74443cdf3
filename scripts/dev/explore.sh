#!/usr/bin/env bash
# Runs scenarios of faults and membership changes on real peers in one JVM: explore.sh [OPTION...] [FILE...]
# Without arguments, 20 scenarios. Of every five, four are enumerated ones in random order, two of them with a lasting fault,
# and one is a longer one drawn from the seed.
#   --scenarios N   this many; files and matches are repeated to reach it
#   --minutes M     as many as fit
#   --all           each enumerated scenario once
#   --match REGEX   each enumerated scenario whose whole name matches, such as '3\.damage\..*'
#   --list          print the scenarios instead of running them
#   --keep          save the scenarios that pass, and their logs, too
#   --seed S        for the order and the drawn scenarios; it does not decide the timing
#   --parallel P    scenarios at a time (default: two per core)
#   FILE...         these scenarios
# A scenario that fails is printed, and saved with its log in data/explorer/. See docs/internals/explorer.md.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

readonly TESTING=$CAIRN_HOME/ratis-app/testing

case ${1:-} in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
esac
build_if_needed
[[ -d $TESTING/explorer/target/classes ]] || build
find_java java
peer_jvm_flags
# Peers live for seconds, so the optimizing compiler would cost more than it saves. Each start takes a direct buffer of 12 MiB.
exec "$JAVA_HOME/bin/java" -Xmx2g -XX:MaxDirectMemorySize=2g -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC \
  "$NO_LEAK_DETECTION" "${PEER_FLAGS[@]}" -Djava.library.path="$CAIRN_DIST/lib/native" \
  -cp "$TESTING/explorer/target/classes:$TESTING/testkit/target/classes:$CAIRN_DIST/lib/*" \
  io.cairn.explorer.ExplorerMain "$CAIRN_DATA/explorer" "$@"
