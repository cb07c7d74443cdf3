#!/usr/bin/env bash
# Tests small and large writes, snapshots and a catch-up on three peers. Each peer runs in a 256 MiB cgroup, without an
# explicit memory setting.
# Needs root, the memory controller of cgroup version 1 or 2, and the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../lib/cgroup.sh
source "$CAIRN_HOME/scripts/dev/lib/cgroup.sh"

readonly NAMES=(n1 n2 n3) LIMIT_MIB=256 LOAD_SECONDS=${LOAD_SECONDS:-15}
# A catch-up can take over three minutes on two cores that other processes keep busy.
readonly CATCH_UP_SECONDS=300
unset CAIRN_ENDPOINTS CAIRN_MEMORY_LIMIT

directory=$(mktemp -d)
declare -A pids=()

stop() {
  kill -KILL "${pids[$1]}" 2>/dev/null || true
  wait "${pids[$1]}" 2>/dev/null || true
}

clean_up() {
  local code=$? name
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 40 "$directory"/*.log >&2 || true; }
  for name in "${!pids[@]}"; do
    stop "$name"
  done
  remove_cgroups
  rm -rf "$directory"
}
trap clean_up EXIT

# peer NAME MIB: replaces this shell with the peer, in its own cgroup.
peer() {
  local url=http://127.0.0.1 name cluster=()
  for name in "${NAMES[@]}"; do
    cluster+=("$name=$url:$(peer_port "$name")")
  done
  limit_memory "$1" "$2" "$BASHPID"
  CAIRN_LOG_FILE=$directory/$1.log exec "$CAIRN_HOME/scripts/start-peer.sh" --name="$1" --data-dir="$directory/$1" \
    --listen-client-urls="$url:$(client_port "$1")" --listen-peer-urls="$url:$(peer_port "$1")" \
    --listen-metrics-urls="$url:$(http_port "$1")" --initial-cluster="$(IFS=, && say "${cluster[*]}")"
}

start() {
  peer "$1" "$LIMIT_MIB" >"$directory/$1.out" 2>&1 &
  pids[$1]=$!
}

running() {
  local name
  for name in "$@"; do
    kill -0 "${pids[$name]}" 2>/dev/null || die "$name has stopped: $(tail -n 3 "$directory/$name".{out,log})"
  done
}

ready() {
  running "$1"
  "$CAIRN_HOME/scripts/cairn" --endpoints="127.0.0.1:$(client_port "$1")" get key >/dev/null 2>>"$directory/cairn.log"
}

# Ignore errors from du, because the peer deletes files while du runs.
size_mib() { du -sm "$directory/$1" 2>/dev/null | cut -f1 || true; }

ready_or_larger() { ready "$1" || (($(size_mib "$1") > $2)); }

# The amount of data depends on the machine's speed, so the overall deadline is long. The test fails sooner if the
# peer's data directory stops growing.
await_catch_up() {
  local deadline=$((SECONDS + CATCH_UP_SECONDS))
  until ready "$1"; do
    ((SECONDS < deadline)) || die "$1 has not caught up after $CATCH_UP_SECONDS s"
    eventually ready_or_larger "$1" "$(size_mib "$1")"
  done
}

cairn() { "$CAIRN_HOME/scripts/cairn" --endpoints="127.0.0.1:$(client_port n1),127.0.0.1:$(client_port n2)" "$@"; }

load() { cairn bench put --duration="${LOAD_SECONDS}s" --warmup=0s "$@" >/dev/null; }

if ! can_limit_memory; then
  say "NOT RUN: peers with little memory; that needs a memory cgroup"
  exit 0
fi
require_build

step "a cgroup that is too small is rejected"
expect_failure "200 MiB" "the cgroup allows 200MiB, but a peer needs at least 256MiB" peer n1 200

step "small writes"
for name in "${NAMES[@]}"; do
  start "$name"
done
eventually ready n1
load --clients=1 --val-size=8
load --clients=200
running "${NAMES[@]}"

step "values of 1 MB, while n3 is down"
stop n3
eventually ready n1
for _ in 1 2; do
  load --clients=32 --val-size=1100000 --key-space=300
  running n1 n2
  cairn snapshot create n1 n2 >/dev/null
done

step "n3 catches up from a snapshot, while the writes go on"
start n3
load --clients=8 --val-size=1100000 --key-space=300
await_catch_up n3
expect "the catch-up" "installed the snapshot" cat "$directory/n3.log"
running "${NAMES[@]}"
say "passed: three peers in $LIMIT_MIB MiB each"
