#!/usr/bin/env bash
# Injects faults and checks what clients observed: chaos.sh [--runs N] [--seed S] [--faults LIST] [--minutes M]
# Each run sends traffic to a cluster, injects a fault, heals it, and checks every response. As root, the peers run in
# network namespaces. Otherwise they run on loopback, without network faults.
# By default, the script performs 10 runs. With --minutes, it performs as many runs as fit into that time.
#   --faults kill-leader,wipe   inject only these faults (--faults help lists all faults)
#   --faults lasting            inject only lasting faults, during which a healthy majority must keep serving requests.
#                               By default, every second run has one.
#   --faults disaster           only take backups under load, destroy all peers, and restore the cluster
#   --mutant NAME               run the peers with this deliberate bug, under the faults that expose it or under --faults.
#                               The name "all" runs each mutant. Exits with 0 if each bug was detected at least once.
#   --peers 5                   always use five peers. By default, a run uses three, or five if its fault needs them and
#                               in a few other runs.
#   --secure                    enable TLS and authentication in every run (by default, only in some runs)
#   --keys-only                 use no logs and no state machine, for a CHAOS_BUILD that has neither
#   --rate R                    treat a run as inconclusive if it has fewer than R operations per second before the fault
#                               (default: 300)
#   --system etcd               test a three-member etcd from CAIRN_ETCD_BIN instead, to show what the checks detect
#   --restarts N                instead of runs, perform N rounds of routine restarts, alternating between Cairn and the
#                               etcd in CAIRN_ETCD_BIN. Reports how long clients wait.
#   --pauses                    instead of runs, inject each lasting fault once into a cluster with a light load, and print
#                               the longest pause of writes in milliseconds. Needs root.
# CHAOS_BUILD=DIR runs the peers from another built checkout, such as the one that install/last-release.sh prints.
# CHAOS_HANDLER_OUTAGE=1m sets for how long the handlers of a consumer fail in each run (default: 8s).
# A failed run leaves its data, logs, history and a timeline in data/chaos/, and prints the command to repeat it.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

readonly CHAOS_LIB=$CAIRN_HOME/ratis-app/testing/chaos/target/cairn-chaos/lib
readonly MAIN_CLASS=io.cairn.chaos.run.ChaosMain

case ${1:-} in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
esac
# bench.sh reads each line of the standard output as a result.
build_if_needed >&2
build_module_if_needed ratis-app/testing/chaos >&2
find_java java
class_archives
# Create the class archive, because every run starts at least three peers. A CHAOS_BUILD has its own archive.
[[ -n ${CHAOS_BUILD:-} ]] || is_current "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" --quick >&2 || true

# Removes what a killed harness leaves behind: peers, network namespaces (named after its pid), and disks.
clean_up() {
  local space
  [[ -n $child ]] || return 0
  kill -TERM "$child" 2>/dev/null || true
  wait "$child" 2>/dev/null || true
  for space in $(ip netns list 2>/dev/null | sed -n "s/^\(cc$child-n[0-9]*\).*/\1/p"); do
    ip netns pids "$space" | xargs -r kill -KILL 2>/dev/null || true
    ip netns del "$space"
  done
  ip link del "cc$child" 2>/dev/null || true
  # A frozen file system must be thawed first, or it is never released.
  awk -v dir="$CAIRN_DATA/chaos/" '$1 ~ "^/dev/loop" && index($2, dir) == 1 { print $2 }' /proc/mounts \
    | while read -r disk; do
      fsfreeze -u "$disk" 2>/dev/null || true
      umount "$disk" 2>/dev/null || umount -l "$disk" 2>/dev/null || true
    done
}

# This is the only one of Cairn's environment variables that the processes of a run inherit.
export CONTROL_BIN=${CAIRN_ETCD_BIN:-/usr/bin}
if [[ " $* " =~ " --system etcd "|" --restarts " && ! -x $CONTROL_BIN/etcd ]]; then
  die "no etcd in $CONTROL_BIN: set CAIRN_ETCD_BIN to the directory that has it"
fi

# Without the lock, clean_up would unmount the disks of a concurrent run.
mkdir -p "$CAIRN_DATA/chaos"
exec {lock}>"$CAIRN_DATA/chaos/.lock"
flock -n "$lock" || die "another chaos.sh runs here, in $CAIRN_DATA/chaos; wait for it, or set CAIRN_DATA to another directory"

child=
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
"$JAVA_HOME/bin/java" -Xmx1g -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.05 -XX:+UseSerialGC \
  "$ALLOW_UNSAFE" -cp "$CHAOS_LIB/*" "$MAIN_CLASS" \
  "${CHAOS_BUILD:-$CAIRN_HOME}" "$CAIRN_DATA/chaos" "$@" {lock}>&- &
child=$!
wait "$child"
