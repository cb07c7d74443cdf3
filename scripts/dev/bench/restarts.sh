# shellcheck shell=bash
# Kills or wipes the peers of a local cluster, and measures the time until they have recovered. Sourced after common.sh.

# Use the checkout's disk: /tmp may be in memory, where fsync is free.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn
# shellcheck source=../../lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"
# shellcheck source=../../lib/peers.sh
source "$CAIRN_HOME/scripts/lib/peers.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

readonly PEERS=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379
readonly BACK_SECONDS=1800

now_ms() { say $((${EPOCHREALTIME/./} / 1000)); }

in_seconds() { awk -v ms="$1" 'BEGIN { printf "%.2f", ms / 1000 }'; }

megabytes() { du -sb "$1" | awk '{ printf "%.1f", $1 / 1e6 }'; }

cairn() { "$CAIRN_HOME/scripts/cairn" --command-timeout=60s "$@"; }

# wait_ok PORT PATH SINCE_MS: prints the milliseconds until the path returns 200.
wait_ok() {
  local deadline=$((SECONDS + BACK_SECONDS))
  until http_ok "$1" "$2"; do
    ((SECONDS < deadline)) || die "port $1 is not ready after $BACK_SECONDS s; see $DIR"
    sleep 0.02
  done
  say $(($(now_ms) - $3))
}

# page PORT PATH
page() {
  exec 9<>"/dev/tcp/127.0.0.1/$1"
  printf 'GET %s HTTP/1.0\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2" >&9
  cat <&9
  exec 9>&-
}

# kill_peer NAME: kills it without a clean shutdown.
kill_peer() {
  local pid deadline=$((SECONDS + 30))
  pid=$(<"$CAIRN_DATA/$1.pid")
  kill -KILL "$pid"
  while belongs_to_peer "$pid" "$1" || peer_pid "$1" >/dev/null; do
    ((SECONDS < deadline)) || die "$1 (pid $pid) does not end"
    sleep 0.02
  done
}

# back NAME: starts it and prints the milliseconds until it is ready.
back() {
  local since
  since=$(now_ms)
  start_peer "$1" --initial-cluster="$(<"$INITIAL_CLUSTER")"
  await_process "$1"
  wait_ok "$(http_port "$1")" /readyz "$since"
}

require_no_peers() {
  [[ -z $(local_peers) ]] || die "there are peers in $CAIRN_DATA; an earlier run was killed? scripts/stop-cluster.sh --purge with CAIRN_DATA=$CAIRN_DATA"
  mkdir -p "$DIR"
}

# start_peers FLAG...: starts any of the three peers that are not running.
# shellcheck disable=SC2120 # the flags are optional
start_peers() { "$CAIRN_HOME/scripts/start-cluster.sh" "$@" 3 >"$DIR/start.out" 2>&1 || die "no cluster: $(cat "$DIR/start.out")"; }

purge() { "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null; }

follower() { if [[ $(cairn --endpoints="$PEERS" leader) == n3 ]]; then say n2; else say n3; fi; }

# wipe_peer NAME
wipe_peer() {
  kill_peer "$1"
  rm -rf "${CAIRN_DATA:?}/$1"
}
