#!/usr/bin/env bash
# Measures a quiet client while another floods the same peer: bench.sh quiet [--floods LIST] [--systems LIST] [--short]
#   --floods   a subset of none,ranges,logins,writes (default: all, in this order)
#   --systems  a subset of cairn,etcd (default: both)
#   --short    measure each flood for 8 s instead of 20 s, with a shorter warm-up
# Starts a three-member cluster of one system at a time, and connects both clients to the leader. Prints every figure,
# and then the table of docs/internals/reliability.md. Takes about 6 minutes.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=etcd.sh
source "$CAIRN_HOME/scripts/dev/bench/etcd.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

# Use the checkout's disk: /tmp may be in memory, where fsync is free.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn
readonly USAGE="usage: bench.sh quiet [--floods LIST] [--systems LIST] [--short]"
declare -Ar ENDPOINTS=([cairn]="127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379" [etcd]="$ETCD_ENDPOINTS")

# The `cairn bench` arguments of each flood. The flooding client has 16 connections.
declare -Ar FLOODS=(
  [none]=""
  [ranges]="range --clients=100 --key-space=1000 --val-size=10000 --key-prefix=large/"
  [logins]="login --clients=200 --user=flooder:secret"
  [writes]="put --clients=2000 --val-size=65536 --key-prefix=flood/"
)
# The quiet client has one connection. Its 1,000 workers send each request on schedule even if responses take 10 s.
readonly QUIET=(mixed --rate=100 --clients=1000 --conns=1 --key-space=100 --key-prefix=quiet/)
readonly QUIET_LOGINS=(login --rate=1 --clients=30 --conns=1 --user=root:secret)
# The quiet client starts first, and warms up until the flood reaches its full rate. The flood stops last.
readonly HEAD_START_SECONDS=2 RAMP_SECONDS=5 TAIL_SECONDS=2

floods=(none ranges logins writes) systems=(cairn etcd) seconds=20 warm_seconds=12
while (($# > 0)); do
  case $1 in
    --floods) IFS=, read -r -a floods <<<"${2:-?}"; shift ;;
    --systems) IFS=, read -r -a systems <<<"${2:-?}"; shift ;;
    --short) seconds=8 warm_seconds=5 ;;
    -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
    *) die "unknown argument $1; $USAGE" 2 ;;
  esac
  shift
done
for flood in "${floods[@]}"; do
  [[ -n ${FLOODS[$flood]+known} ]] || die "unknown flood $flood; $USAGE" 2
done
for system in "${systems[@]}"; do
  [[ -n ${ENDPOINTS[$system]+known} ]] || die "unknown system $system; $USAGE" 2
done
[[ ! -e $CAIRN_DATA ]] || die "there is a cluster in $CAIRN_DATA; an earlier run was killed? scripts/stop-cluster.sh --purge with CAIRN_DATA=$CAIRN_DATA"

# The JSON reports, keyed by "flood/system/client".
declare -A reports=()

stop() {
  "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null || warn "could not stop every peer; see $CAIRN_DATA"
  stop_etcd
  rm -rf "$DIR"
}

start() {
  mkdir -p "$DIR"
  if [[ $1 == cairn ]]; then
    "$CAIRN_HOME/scripts/start-cluster.sh" 3 >"$DIR/start.out" || die "no cluster: $(cat "$DIR/start.out")"
  else
    start_etcd "$DIR/etcd"
  fi
}

leader_of() {
  { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="${ENDPOINTS[$1]}" endpoint status -w fields || true; } \
    | awk '$1 == "\"MemberID\"" { id = $3 "" } $1 == "\"Leader\"" { leads = $3 == id } $1 == "\"Endpoint\"" && leads { print $3 }' \
    | tr -d '"' | sed -n 1p
}

at_leader() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$leader" --command-timeout=30s "$@" >/dev/null; }

# bench ARGUMENT...: runs `cairn bench` with a long timeout, so that slow responses count as latency instead of errors.
# Failures appear in the report.
bench() { "$CAIRN_HOME/scripts/cairn" --endpoints="$leader" --command-timeout=30s bench "$@" -w json || true; }

enable_users() {
  at_leader user add root:secret
  at_leader user add flooder:secret
  at_leader user grant-role root root 2>/dev/null
  at_leader auth enable 2>/dev/null
}

disable_users() {
  at_leader auth disable --user=root:secret
  at_leader user delete root
  at_leader user delete flooder
}

# measure FLOOD SYSTEM
measure() {
  local flood=$1 system=$2 client arguments user=() pids=() lead=$((HEAD_START_SECONDS + RAMP_SECONDS))
  leader=$(leader_of "$system")
  [[ -n $leader ]] || die "$system has no leader before the flood of $flood"
  rm -f "$DIR"/*.json
  [[ $flood != none ]] || lead=$HEAD_START_SECONDS
  if [[ $flood == logins ]]; then
    enable_users
    user=(--user=root:secret)
    bench "${QUIET_LOGINS[@]}" --warmup="${lead}s" --duration="${seconds}s" >"$DIR/login.json" &
    pids+=($!)
  fi
  bench "${QUIET[@]}" "${user[@]}" --warmup="${lead}s" --duration="${seconds}s" >"$DIR/quiet.json" &
  pids+=($!)
  if [[ $flood != none ]]; then
    sleep "$HEAD_START_SECONDS"
    read -r -a arguments <<<"${FLOODS[$flood]}"
    bench "${arguments[@]}" --warmup="${RAMP_SECONDS}s" --duration="$((seconds + TAIL_SECONDS))s" >"$DIR/flooder.json"
  fi
  wait "${pids[@]}"
  for client in quiet login flooder; do
    [[ -e $DIR/$client.json ]] || continue
    reports[$flood/$system/$client]=$(<"$DIR/$client.json")
    say "$flood, $system, $client: ${reports[$flood/$system/$client]}"
  done
  [[ $flood != logins ]] || disable_users
}

# both FLOOD CLIENT FIELD DIVISOR: prints the field as "CAIRN : ETCD", with a dash for a value that was not measured.
both() {
  local system
  for system in cairn etcd; do
    say "$(field "$3" <<<"${reports[$1/$system/$2]:-}")"
  done | awk -v by="$4" '{ printf "%s%s", (NR > 1 ? " : " : ""), ($1 == "" ? "-" : sprintf(by > 1 ? "%.1f" : "%d", $1 / by)) }'
}

# row FLOOD CLIENT WORDS
row() {
  local p99 ratio
  p99=$(both "$1" "$2" p99_micros 1000)
  ratio=$(awk '{ print ($1 + 0 > 0 && $3 + 0 > 0 ? sprintf("%.2f", $1 / $3) : "-") }' <<<"$p99")
  say "| $1 | $3 | $(both "$1" "$2" errors 1) | $(both "$1" "$2" p50_micros 1000) | $p99 | **$ratio** |" \
    "$(both "$1" flooder requests_per_second 1) | $(both "$1" flooder errors 1) |"
}

require_etcd
trap stop EXIT
say "compared with $("$CAIRN_ETCD_BIN/etcd" --version | sed -n 1p)"
for system in "${systems[@]}"; do
  start "$system"
  leader=${ENDPOINTS[$system]}
  bench mixed --clients=64 --warmup=0s --duration="${warm_seconds}s" >/dev/null
  for flood in "${floods[@]}"; do
    measure "$flood" "$system"
  done
  stop
done

say
say "| flood; Cairn : etcd | quiet client | its errors | p50, ms | p99, ms | ratio of p99 | flooder's requests a second | its errors |"
say "|---|---|---|---|---|---|---|---|"
for flood in "${floods[@]}"; do
  row "$flood" quiet "gets and puts"
  [[ $flood != logins ]] || row logins login logins
done
