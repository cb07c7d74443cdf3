#!/usr/bin/env bash
# Measures recovery: bench.sh recovery [--keys 10k,1M,10M] [--short]
# For each key count, it fills a new three-peer cluster with incompressible 256 B values. It then measures apply gaps and
# snapshot time under write load, the restart time of a killed peer, and the recovery time of a peer whose directory was
# deleted. The results are compared with a plain copy of the same files.
# If CAIRN_ETCD_BIN names the directory of etcd and etcdctl, they are also compared with the restart and recovery of an
# etcd member (member remove, delete the directory, member add). One system runs at a time.
# Prints every figure and the medians. Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

# shellcheck source=restarts.sh
source "$CAIRN_HOME/scripts/dev/bench/restarts.sh"

# The history and latest state of 10 million keys exceed the default quota.
export CAIRN_QUOTA_BACKEND_BYTES=32GiB
# shellcheck source=etcd.sh
source "$CAIRN_HOME/scripts/dev/bench/etcd.sh"

readonly KEY_BYTES=14 VALUE_BYTES=256
# A client that has just started falls behind its rate, and its backlog would count as the cluster's latency.
readonly CLIENT_WARMUP_SECONDS=8
keys=(10k 1M 10M)
rounds=3
# The duration and the puts per second of one load. This rate keeps one disk busy, but does not saturate two cores.
seconds=20 rate=1000 warm_seconds=40

while (($# > 0)); do
  case $1 in
    --keys) IFS=, read -r -a keys <<<"${2:?--keys wants a list such as 10k,1M}"; shift ;;
    --keys=*) IFS=, read -r -a keys <<<"${1#*=}" ;;
    --short) rounds=1 seconds=8 warm_seconds=20 ;;
    -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
    *) die "unknown argument $1; usage: bench.sh recovery [--keys 10k,1M,10M] [--short]" 2 ;;
  esac
  shift
done
for word in "${keys[@]}"; do
  [[ $word =~ ^[1-9][0-9]*[kM]?$ ]] || die "--keys: '$word' is no number such as 500, 10k or 1M" 2
done

number_of() { say "${1/%k/000}" | sed 's/M$/000000/'; }

clean_up() {
  stop_load
  purge || warn "could not stop every peer; see $CAIRN_DATA"
  stop_etcd
  rm -rf "$DIR"
}

highest() { tr ' ' '\n' <<<"$*" | sort -n | tail -n 1; }

# fill ENDPOINTS
fill() {
  local report
  report=$(cairn --endpoints="$1" bench fill --clients=24 --key-space="$count" --val-size="$VALUE_BYTES" -w json)
  say "$system: wrote $count keys in $(field took_ms <<<"$report") ms"
}

# Fresh JVMs spend a minute on JIT compilation, which slows puts. Keep that out of the measurement.
warm() {
  cairn --endpoints="$PEERS" bench put --clients=32 --key-space="$count" --val-size="$VALUE_BYTES" --duration="${warm_seconds}s" >/dev/null
}

# copy FILES: prints the milliseconds taken by a plain copy, including the sync to disk.
copy() {
  local since
  rm -rf "$DIR/copy"
  since=$(now_ms)
  cp -r "$1" "$DIR/copy"
  find "$DIR/copy" -type f -exec sync {} +
  say $(($(now_ms) - since))
  rm -rf "$DIR/copy"
}

# data_rate MS: key-value throughput in MB/s.
data_rate() { awk -v n="$count" -v b=$((KEY_BYTES + VALUE_BYTES)) -v ms="$1" 'BEGIN { printf "%.1f", n * b / 1000 / (ms > 0 ? ms : 1) }'; }

# ---- Cairn ----

load_pid=

start_load() {
  cairn --endpoints="$PEERS" bench put --clients=32 --rate="$rate" --key-space="$count" --val-size="$VALUE_BYTES" \
    --warmup="${CLIENT_WARMUP_SECONDS}s" --duration="${seconds}s" -w json >"$DIR/load.json" 2>"$DIR/load.err" &
  load_pid=$!
}

stop_load() {
  [[ -z $load_pid ]] || kill "$load_pid" 2>/dev/null || true
  load_pid=
}

# end_load WHAT
end_load() {
  wait "$load_pid" || die "the load failed: $(cat "$DIR/load.err" "$DIR/load.json")"
  load_pid=
  say "cairn: $1: $(field requests_per_second <"$DIR/load.json") puts/s of $rate wanted," \
    "p50 $(field p50_micros <"$DIR/load.json") us, p99 $(field p99_micros <"$DIR/load.json") us," \
    "longest $(field max_micros <"$DIR/load.json") us, errors $(field errors <"$DIR/load.json")"
}

snapshots_under_load() {
  local report held=() took=()
  start_load
  end_load "puts without snapshots asked for"
  start_load
  sleep "$CLIENT_WARMUP_SECONDS"
  while ((${#took[@]} == 0)) || kill -0 "$load_pid" 2>/dev/null; do
    report=$(cairn --endpoints="127.0.0.1:$(client_port "$leader")" snapshot create "$leader" --timeout=600s -w json)
    took+=("$(field took_micros <<<"$report")")
    held+=("$(field max_apply_delay_micros <<<"$report")")
  done
  end_load "puts with one snapshot after the other on the leader"
  say "cairn: snapshots took, us: ${took[*]}"
  say "cairn: longest wait of a committed entry in each, us: ${held[*]}"
  row+=" $(in_seconds "$(($(median "${took[@]}" | sed 's/\..*//') / 1000))") $(median "${held[@]}") $(highest "${held[@]}")"
}

# gaps true|false: prints the leader's histogram of apply gaps during (true) or outside (false) snapshots. It covers the
# time since startup, including the initial fill.
gaps() {
  page "$(http_port "$leader")" /metrics | awk -v want="cairn_apply_gap_seconds_bucket{snapshot=\"$1\",le=\"" '
    index($1, want) == 1 {
      bound = substr($1, length(want) + 1); sub(/"}.*/, "", bound)
      if ($2 > before) printf "%s%d %s", (before ? ", " : ""), $2 - before, (bound == "+Inf" ? "longer" : "up to " bound * 1000 " ms")
      before = $2
    }
    END { print before ? "" : "none" }'
}

# logged_ms NAME TEXT: when the peer last logged TEXT.
logged_ms() { date +%s%3N -d "$(grep -F "$2" "$CAIRN_DATA/$1.log" | tail -n 1 | cut -d' ' -f1)"; }

fetch_ms() {
  grep -F 'fetched and verified the snapshot' "$CAIRN_DATA/$1.log" >/dev/null || { say 0; return; }
  say $(($(logged_ms "$1" 'fetched and verified the snapshot') - $(logged_ms "$1" 'reused from local snapshots')))
}

measure_cairn() {
  local name leader times=() returns=() copies=() snapshots files
  system=cairn
  start_peers
  fill "$PEERS"
  warm
  leader=$(cairn --endpoints="$PEERS" leader)
  row="$word cairn"
  snapshots_under_load
  say "cairn: gaps between applies on $leader while snapshots were taken: $(gaps true)"
  say "cairn: gaps between applies on $leader at other times: $(gaps false)"
  name=$(follower)
  for ((round = 1; round <= rounds; round++)); do
    kill_peer "$name"
    times+=("$(back "$name")")
  done
  say "cairn: ready after kill -9, ms: ${times[*]}"
  cairn --endpoints="$PEERS" snapshot create --timeout=600s >/dev/null
  snapshots=("$CAIRN_DATA/$leader"/snapshots/*/files)
  files=${snapshots[-1]}
  for ((round = 1; round <= rounds; round++)); do
    wipe_peer "$name"
    returns+=("$(back "$name")")
    say "cairn: $name was back after ${returns[-1]} ms, of which it fetched $(page "$(http_port "$name")" /metrics \
      | awk '$1 == "cairn_transfer_fetched_bytes_total" { printf "%.1f", $2 / 1e6 }') MB of a snapshot for $(fetch_ms "$name") ms"
    copies+=("$(copy "$files")")
  done
  say "cairn: copy of the newest snapshot of $leader, $(megabytes "$files") MB, ms: ${copies[*]}"
  finish_row "$(median "${times[@]}")" "$(median "${returns[@]}")" "$(megabytes "$files")" "$(median "${copies[@]}")"
  purge
}

# finish_row RESTART_MS RETURN_MS FILES_MB COPY_MS
finish_row() {
  rows+=("$row $(in_seconds "$1") $(in_seconds "$2") $(data_rate "$2") $3 $(in_seconds "$4")")
}

# ---- etcd ----

# retry COMMAND...: retries until success. After a membership change, etcd rejects further changes for a few seconds.
retry() {
  local deadline=$((SECONDS + 60))
  until "$@" >"$DIR/etcdctl.out" 2>&1; do
    ((SECONDS < deadline)) || die "$* does not work: $(cat "$DIR/etcdctl.out")"
    sleep 0.5
  done
}

measure_etcd() {
  local dir=$DIR/etcd member=6 id since times=() returns=() copies=()
  system=etcd
  start_etcd "$dir"
  fill "$ETCD_ENDPOINTS"
  row="$word etcd - - -"
  # Choose a follower, as for Cairn.
  if "$CAIRN_ETCD_BIN/etcdctl" --endpoints=127.0.0.1:26379 endpoint status | grep -q ', true,'; then
    member=5
  fi
  for ((round = 1; round <= rounds; round++)); do
    kill_member "$member"
    since=$(now_ms)
    start_member "$dir" "$member" existing
    times+=("$(wait_ok "2${member}379" /health "$since")")
  done
  say "etcd: ready after kill -9, ms: ${times[*]}"
  for ((round = 1; round <= rounds; round++)); do
    kill_member "$member"
    id=$(etcdctl member list 2>/dev/null | awk -F', ' -v name="e$member" '$3 == name { print $1 }')
    retry etcdctl member remove "$id"
    rm -rf "${dir:?}/e$member"
    retry etcdctl member add "e$member" --peer-urls="http://127.0.0.1:2${member}380"
    since=$(now_ms)
    start_member "$dir" "$member" existing
    returns+=("$(wait_ok "2${member}379" /health "$since")")
    copies+=("$(copy "$dir/e4/member/snap/db")")
  done
  say "etcd: back after remove, wipe and add, ms: ${returns[*]}"
  say "etcd: copy of a member's database, $(megabytes "$dir/e4/member/snap/db") MB, ms: ${copies[*]}"
  finish_row "$(median "${times[@]}")" "$(median "${returns[@]}")" "$(megabytes "$dir/e4/member/snap/db")" "$(median "${copies[@]}")"
  stop_etcd
  rm -rf "$dir"
}

require_no_peers
rows=()
trap clean_up EXIT
for word in "${keys[@]}"; do
  count=$(number_of "$word")
  say "--- $word keys ---"
  measure_cairn
  [[ -z ${CAIRN_ETCD_BIN:-} ]] || measure_etcd
done
say
say "medians of $rounds; MB of key-value data: keys x $((KEY_BYTES + VALUE_BYTES)) B, the same for both"
{
  say "keys system snapshot_s gap_us longest_gap_us restart_s return_s return_MB/s files_MB copy_s"
  printf '%s\n' "${rows[@]}"
} | awk '{ for (i = 1; i <= NF; i++) printf "%-*s", i < 3 ? 8 : 16, $i; print "" }'
