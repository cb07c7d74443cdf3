#!/usr/bin/env bash
# Operates a cluster whose data is far larger than its memory: bench.sh large [--gigabytes=10]
# Fills three peers, each limited to 1 GiB by a cgroup. Half of the data is keys, and half is a log. Measures the time of
# a snapshot, a restart after SIGKILL, the recovery of a wiped peer under load, a backup and a restore. Checks that no
# data is missing, and prints a Markdown table.
# Needs root, and five times the data size on the checkout's disk.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=restarts.sh
source "$CAIRN_HOME/scripts/dev/bench/restarts.sh"
# shellcheck source=../lib/cgroup.sh
source "$CAIRN_HOME/scripts/dev/lib/cgroup.sh"

readonly LIMIT_MIB=1024 VALUE_BYTES=4000 PUTS_PER_SECOND=200
# The load needs many clients. A single one would fall behind PUTS_PER_SECOND when a put takes 5 ms, and its backlog
# would count as the cluster's latency.
readonly CLIENTS=32
export CAIRN_MEMORY_LIMIT=${LIMIT_MIB}MiB

gigabytes=10
case ${1:-} in
  '') ;;
  --gigabytes=[1-9]*) gigabytes=${1#*=} ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh large [--gigabytes=N]" 2 ;;
esac
readonly COUNT=$((gigabytes * 10 ** 9 / 2 / VALUE_BYTES))
export CAIRN_QUOTA_BACKEND_BYTES=$((2 * gigabytes))GiB

clean_up() {
  rm -f "$DIR/loading"
  purge || warn "could not stop every peer; see $CAIRN_DATA"
  wait
  remove_cgroups
  rm -rf "$DIR"
}

# timed WHAT COMMAND...
timed() {
  local since
  since=$(now_ms)
  "${@:2}" >/dev/null
  say "| $1 | $(in_seconds $(($(now_ms) - since))) s |"
}

limit() { limit_memory "$1" "$LIMIT_MIB" "$(peer_pid "$1")"; }

start_all() {
  local name
  start_peers
  for name in n1 n2 n3; do
    limit "$name"
  done
}

# restart NAME
restart() {
  start_peer "$1" --initial-cluster="$(<"$INITIAL_CLUSTER")"
  await_process "$1"
  limit "$1"
  wait_ok "$(http_port "$1")" /readyz 0
}

fill() {
  cairn bench fill --clients=8 --key-prefix=data/ --key-space="$COUNT" --val-size="$VALUE_BYTES"
  head -c $((COUNT * VALUE_BYTES * 3 / 4)) /dev/urandom | base64 --wrap="$VALUE_BYTES" | cairn log append records
}

# load ENDPOINTS: sends puts until the file $DIR/loading is removed.
load() {
  while [[ -e $DIR/loading ]]; do
    cairn --endpoints="$1" bench put --clients="$CLIENTS" --rate="$PUTS_PER_SECOND" --key-prefix=load/ --duration=20s -w json
  done >"$DIR/load.json"
}

# worst FIELD: prints the highest value of the field in the load's reports.
worst() { grep -oE "\"$1\": *[0-9]+" "$DIR/load.json" | grep -oE '[0-9]+$' | sort -n | tail -n 1; }

return_under_load() {
  local loader
  touch "$DIR/loading"
  load "$(tr , '\n' <<<"$PEERS" | grep -v ":$(client_port "$victim")" | paste -sd ,)" &
  loader=$!
  wipe_peer "$victim"
  timed "a wiped peer recovers, under $PUTS_PER_SECOND puts per second" restart "$victim"
  rm "$DIR/loading"
  wait "$loader" || die "the load failed: $(cat "$DIR/load.json")"
  say "| those puts, in their worst 20 s | p99 $(($(worst p99_micros) / 1000)) ms, $(worst errors) errors |"
}

# has_all_data NAME
has_all_data() {
  local -x CAIRN_ENDPOINTS
  CAIRN_ENDPOINTS=127.0.0.1:$(client_port "$1")
  (($(cairn get --prefix data/ --limit=1 --keys-only -w json | field count) == COUNT)) || die "$1 lacks keys"
  (($(cairn log info records -w json | field next) == COUNT + 1)) || die "$1 lacks records"
}

# Check the cgroups' counters, because a restart could hide an out-of-memory kill.
none_was_killed() { ! grep -qs '^oom_kill [1-9]' "$CGROUPS"-*/memory.{oom_control,events} || die "a peer exceeded $LIMIT_MIB MiB"; }

restore() {
  local members
  members=$(<"$INITIAL_CLUSTER")
  purge
  mkdir -p "$CAIRN_DATA"
  timed "restoring it for three members" cairn backup restore "$DIR/backups" --all "$CAIRN_DATA" --initial-cluster="$members"
  say "$members" >"$INITIAL_CLUSTER"
  timed "starting the restored cluster" start_all
}

require_no_peers
trap clean_up EXIT
can_limit_memory || die "no memory cgroup can be made here; run this as root"
export CAIRN_ENDPOINTS=$PEERS
start_all
say "| $gigabytes GB on each of three peers with $LIMIT_MIB MiB | |"
say "|---|--:|"
timed "writing $COUNT keys and as many records" fill
timed "a snapshot on all members in turn" cairn snapshot create --timeout="${BACK_SECONDS}s"
victim=$(follower)
say "| one data directory | $(megabytes "$CAIRN_DATA/$victim") MB |"
kill_peer "$victim"
timed "a peer is ready after SIGKILL" restart "$victim"
return_under_load
has_all_data "$victim"
timed "saving and verifying a backup" cairn backup save "$DIR/backups" --timeout="${BACK_SECONDS}s"
restore
has_all_data n1
none_was_killed
