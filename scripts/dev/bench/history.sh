#!/usr/bin/env bash
# Measures recovery time as the history grows, with and without snapshots: bench.sh history [--steps=4]
# The same keys are overwritten and compacted, so the data stays at 40 MB. Each step doubles the history. After each step,
# a follower is killed and then wiped. Prints a Markdown table, and plots it in data/history.svg.
# Needs 8 GB on the checkout's disk. Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=restarts.sh
source "$CAIRN_HOME/scripts/dev/bench/restarts.sh"

readonly KEYS=10000 VALUE_BYTES=4000
# The number of times that the first step writes every key.
readonly FIRST_PASSES=5

steps=4
case ${1:-} in
  '') ;;
  --steps=[1-9]*) steps=${1#*=} ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh history [--steps=N]" 2 ;;
esac

clean_up() {
  purge || warn "could not stop every peer; see $CAIRN_DATA"
  rm -rf "$DIR"
}

overwrite() {
  cairn bench fill --clients=8 --key-space="$KEYS" --val-size="$VALUE_BYTES" >/dev/null
  cairn compaction --physical "$(cairn get none -w json | field revision)" >/dev/null
}

# measure SERIES
measure() {
  local step passes=0 victim restart wiped
  start_peers
  for ((step = 0; step < steps; step++)); do
    for (( ; passes < FIRST_PASSES << step; passes++)); do
      overwrite
    done
    victim=$(follower)
    kill_peer "$victim"
    restart=$(back "$victim")
    wipe_peer "$victim"
    wiped=$(back "$victim")
    report "$1" $((passes * KEYS * VALUE_BYTES / 10 ** 6)) "$(in_seconds "$restart")" "$(in_seconds "$wiped")" "$(megabytes "$CAIRN_DATA/$victim")"
  done
  purge
}

# report SERIES HISTORY_MB RESTART_S WIPED_S DIRECTORY_MB
report() {
  say "| $1 | $2 | $3 | $4 | $5 |"
  printf '%s\t%s\t%s\t%s\n' "ready after SIGKILL, s" "$1" "$2" "$3" "back with an empty disk, s" "$1" "$2" "$4" \
    "data directory, MB" "$1" "$2" "$5" >>"$DIR/points"
}

require_no_peers
trap clean_up EXIT
export CAIRN_ENDPOINTS=$PEERS
say "| | history, MB | ready after SIGKILL, s | back with an empty disk, s | data directory, MB |"
say "|---|--:|--:|--:|--:|"
measure "with snapshots"
# Snapshots cannot be disabled, so set thresholds that this run never reaches.
CAIRN_RAFT_LOG_MAX_BYTES=1TiB CAIRN_SNAPSHOT_RAFT_LOG_BYTES=256GiB CAIRN_SNAPSHOT_ENTRIES=1000000 CAIRN_SNAPSHOT_AGE=24h \
  measure "without"
awk -v unit="history, MB" -f "$CAIRN_HOME/scripts/dev/bench/lines.awk" "$DIR/points" >"$CAIRN_HOME/data/history.svg"
