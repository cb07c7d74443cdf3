#!/usr/bin/env bash
# Runs a soak test that looks for leaks and slowdowns over time: bench.sh soak [--minutes=120]
# Three peers serve logs with retention and tags, a cursor, a consumer, a queue with retries and delayed appends, commands,
# timers, keys, leases, watches and continuous backups.
# A fault is injected every three minutes. n1 is never restarted, so its curves span the whole run.
# Plots memory, heap, file descriptors, threads, disk usage, p99 latency and recovery times in data/soak.svg.
# The test fails if a call fails, if data is lost, or if a figure is much higher in the last quarter of the run than in
# the second quarter. Memory is checked in two parts, the live heap and the memory outside the heap.
# A run of less than an hour injects as many faults of each kind as fit, but does not check growth.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=restarts.sh
source "$CAIRN_HOME/scripts/dev/bench/restarts.sh"

readonly SOURCES=$CAIRN_HOME/scripts/dev/bench/soak POINTS=$DIR/points
readonly FAULTS=(kill_leader pause_peer wipe_follower take_snapshots restart_follower kill_schedule kill_two)
# Every curve has this many points.
readonly SAMPLES=120
# Longer than a fault pauses a peer.
readonly HISTOGRAM_SECONDS=30
# The maximum ratio of a figure in the last quarter of the run to the same figure in the second quarter. The limit for
# latency is higher, because latency depends on other load on the machine.
readonly GROWTH_MAX=1.15 LATENCY_GROWTH_MAX=1.5 LATENCY="p99 of writes, ms"
# With the default of an hour, the history of the keys would grow for half of the run.
export CAIRN_AUTO_COMPACTION_RETENTION=5m
# The resident memory of a peer rises and falls by hundreds of MB as the JVM resizes its heap, which can hide a leak or
# imitate one. The live heap and the memory outside the heap are therefore checked separately. The GC log has the heap's
# address range.
export CAIRN_JAVA_OPTS="${CAIRN_JAVA_OPTS:-} -Xlog:gc+heap+coops=debug:file=$DIR/gc-%p.log:none:filecount=0"
readonly HEAP="live heap, MB" NATIVE="memory outside the heap, MB"
# The number of open store files rises and falls by hundreds between compactions, which can hide a leak of other
# descriptors. A file that is open but deleted counts among the others.
readonly OTHER_FILES="descriptors outside the store"

minutes=120
case ${1:-} in
  '') ;;
  --minutes=[1-9]*) minutes=${1#*=} ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh soak [--minutes=N]" 2 ;;
esac
readonly RUN_SECONDS=$((minutes * 60))
readonly FAULT_SECONDS=$((minutes < 60 ? RUN_SECONDS / (${#FAULTS[@]} + 1) : 180))
load_pid='' schedule_pid='' sampler_pid=''

clean_up() {
  local code=$?
  # shellcheck disable=SC2086 # each may be empty
  kill $load_pid $schedule_pid $sampler_pid 2>/dev/null || true
  "$CAIRN_HOME/scripts/stop-cluster.sh" >/dev/null || warn "could not stop every peer; see $CAIRN_DATA"
  if ((code == 0)); then rm -rf "$DIR"; else warn "the files of this run are in $DIR; delete them before the next"; fi
}

start_schedule() {
  "$CAIRN_HOME/scripts/cairn" backup schedule "$DIR/backups" --continuous --every=10m >>"$DIR/schedule.out" 2>&1 &
  schedule_pid=$!
}

start_load() {
  "$JAVA_HOME/bin/java" -Xmx256m -Dlogback.configurationFile="$CAIRN_HOME/conf/logback-cli.xml" -cp "$CAIRN_DIST/lib/*" \
    "$SOURCES/SoakLoad.java" "$PEERS" "$RUN_SECONDS" "$SAMPLES" >"$DIR/latency" 2>"$DIR/load.err" &
  load_pid=$!
}

# ---- Faults ----

kill_leader() {
  [[ $(cairn leader) != n1 ]] || cairn leader transfer n2
  kill_peer "$(cairn leader)"
}

pause_peer() {
  local pid
  pid=$(peer_pid "n$((RANDOM % 3 + 1))")
  kill -STOP "$pid"
  sleep 10
  kill -CONT "$pid"
}

wipe_follower() { wipe_peer "$(follower)"; }

take_snapshots() {
  [[ $(cairn leader) == n1 ]] || cairn leader transfer n1
  cairn snapshot create
}

restart_follower() { "$CAIRN_HOME/scripts/stop-cluster.sh" "$(follower)"; }

kill_schedule() {
  kill -KILL "$schedule_pid"
  wait "$schedule_pid" 2>/dev/null || true
  start_schedule
}

kill_two() {
  kill_peer n2
  kill_peer n3
}

inject_faults() {
  local number fault began=$SECONDS
  for ((number = 0; (number + 2) * FAULT_SECONDS <= RUN_SECONDS; number++)); do
    while ((SECONDS - began < (number + 1) * FAULT_SECONDS)); do
      kill -0 "$load_pid" 2>/dev/null || die "the load has failed: $(cat "$DIR/load.err")"
      sleep 1
    done
    fault=${FAULTS[number % ${#FAULTS[@]}]}
    warn "minute $(((SECONDS - began) / 60)): ${fault/_/ }"
    "$fault" >/dev/null
    start_peers
    recoveries $(((SECONDS - began) / 60)) >>"$DIR/recoveries"
  done
}

# recoveries MINUTE: prints the recovery time of each peer that was just restarted.
recoveries() {
  awk -v minute="$1" '$2 == "recovered" { printf "recovery, s\t%s\t%d\t%.1f\n", $1, minute, $(NF - 1) / 1000 }' "$DIR/start.out"
}

# ---- Figures ----

# live_heap PID: prints the size of the reachable objects, in MB. The histogram forces a full collection. After other
# collections, the heap still holds up to as much garbage as live data.
live_heap() { timeout "$HISTOGRAM_SECONDS" "$JAVA_HOME/bin/jcmd" "$1" GC.class_histogram | awk '$1 == "Total" { printf "%d\n", $3 / 1e6 }'; }

# memory_outside_heap PID: prints the resident memory of all mappings except the Java heap, in MB.
memory_outside_heap() {
  local address mebibytes
  read -r address mebibytes < <(awk -F'[ ,]+' '/^Heap address/ { print $3, $5 }' "$DIR/gc-$1.log") || return
  # The addresses are compared as padded text, because mawk cannot parse hexadecimal numbers.
  awk -F'[- ]+' -v from="$(printf 'x%16x' "$address")" -v to="$(printf 'x%16x' $((address + (mebibytes << 20))))" '
    /^[0-9a-f]+-/ { start = sprintf("x%16s", $1); outside = start < from || start >= to }
    outside && $1 == "Rss:" { kilobytes += $2 }
    END { if (kilobytes) printf "%d\n", kilobytes / 1000 }' "/proc/$1/smaps"
}

# sample NAME MINUTE: prints the peer's resource usage, or nothing if the peer is down.
sample() {
  local pid files threads heap native
  pid=$(peer_pid "$1") || return 0
  files=("/proc/$pid"/fd/*) threads=("/proc/$pid"/task/*)
  printf '%s\t%s\t%s\t%s\n' "memory, MB" "$1" "$2" "$(awk '/^VmRSS/ { printf "%d", $2 / 1000 }' "/proc/$pid/status")" \
    "descriptors" "$1" "$2" "${#files[@]}" "threads" "$1" "$2" "${#threads[@]}" "disk, MB" "$1" "$2" "$(megabytes "$CAIRN_DATA/$1")"
  printf '%s\t%s\t%s\t%s\n' "$OTHER_FILES" "$1" "$2" "$(readlink "${files[@]}" | grep -cvE '\.(sst|blob)$')"
  native=$(memory_outside_heap "$pid")
  [[ -z $native ]] || printf '%s\t%s\t%s\t%s\n' "$NATIVE" "$1" "$2" "$native"
  # Only n1 is checked, so the other peers are spared the pause.
  [[ $1 == n1 ]] || return 0
  heap=$(live_heap "$pid")
  [[ -z $heap ]] || printf '%s\t%s\t%s\t%s\n' "$HEAP" "$1" "$2" "$heap"
}

keep_sampling() {
  local name began=$SECONDS
  while sleep "$(awk "BEGIN { print $RUN_SECONDS / $SAMPLES }")"; do
    for name in n1 n2 n3; do
      sample "$name" "$(awk "BEGIN { printf \"%.1f\", ($SECONDS - $began) / 60 }")" 2>/dev/null || true
    done
  done >"$POINTS"
}

# quarter PANEL NUMBER: prints the median of n1's curve in that quarter of the run.
quarter() {
  local values
  values=$(awk -F'\t' -v panel="$1" -v from="$(($2 - 1))" -v minutes="$minutes" \
    '$1 == panel && $2 == "n1" && int(4 * $3 / minutes) == from { print $4 }' "$POINTS")
  [[ -n $values ]] || ((minutes < 60)) || die "quarter $2 has no samples of '$1'"
  median "$values"
}

judge() {
  local panel early late most grown=()
  say "| n1 | second quarter | last quarter |"
  say "|---|--:|--:|"
  for panel in "$NATIVE" "$HEAP" descriptors "$OTHER_FILES" threads "disk, MB" "$LATENCY"; do
    early=$(quarter "$panel" 2)
    late=$(quarter "$panel" 4)
    most=$GROWTH_MAX
    [[ $panel != "$LATENCY" ]] || most=$LATENCY_GROWTH_MAX
    say "| $panel | $early | $late |"
    awk "BEGIN { exit !($late <= $most * $early) }" || grown+=("$panel")
  done
  ((minutes < 60 || ${#grown[@]} == 0)) || die "these have grown: ${grown[*]}"
}

require_no_peers
trap clean_up EXIT
export CAIRN_ENDPOINTS=$PEERS
start_peers --state-machine="$SOURCES/Alarms.java"
find_java javac
first_pid=$(peer_pid n1)
start_schedule
start_load
keep_sampling &
sampler_pid=$!
inject_faults
wait "$load_pid" || die "the load has failed: $(cat "$DIR/load.err")"
kill "$sampler_pid" "$schedule_pid"
wait "$sampler_pid" "$schedule_pid" || true

tail -n 1 "$DIR/load.err"
awk -v panel="$LATENCY" '{ print panel "\tn1\t" $1 "\t" $2 }' "$DIR/latency" >>"$POINTS"
cat "$DIR/recoveries" >>"$POINTS"
awk -v unit=minutes -f "$CAIRN_HOME/scripts/dev/bench/lines.awk" "$POINTS" >"$CAIRN_HOME/data/soak.svg"
[[ $(peer_pid n1) == "$first_pid" ]] || die "n1 was restarted by its supervisor"
cairn check >/dev/null
cairn backup verify "$DIR/backups" --run-code >/dev/null
judge
