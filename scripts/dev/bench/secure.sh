#!/usr/bin/env bash
# Measures the cost of TLS and authentication: bench.sh secure [--short]
# Alternates between a plaintext cluster, a cluster with TLS, client certificates and users, and an equally secured etcd.
# Each is warmed up with puts, and then measured with 64 clients that send puts and linearizable gets.
# Prints every figure and the medians. Takes about 12 minutes, or 8 with --short.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

# Use the checkout's disk: /tmp may be in memory, where fsync is free.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn
# shellcheck source=../../lib/peers.sh
source "$CAIRN_HOME/scripts/lib/peers.sh"
# shellcheck source=etcd.sh
source "$CAIRN_HOME/scripts/dev/bench/etcd.sh"

rounds=3 warm_seconds=40 seconds=15
case ${1:-} in
  '') ;;
  --short) rounds=2 warm_seconds=30 seconds=10 ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh secure [--short]" 2 ;;
esac
[[ ! -e $CAIRN_DATA ]] || die "there is a cluster in $CAIRN_DATA; an earlier run was killed? scripts/stop-cluster.sh --purge with CAIRN_DATA=$CAIRN_DATA"

# Keyed by "kind/system": requests per second, one figure per round.
declare -A figures=()

clean_up() {
  "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null || warn "could not stop every peer; see $CAIRN_DATA"
  stop_etcd
  rm -rf "$DIR"
}
trap clean_up EXIT

# bench KIND SECONDS: prints requests per second.
bench() {
  "$CAIRN_HOME/scripts/cairn" bench "$1" --clients=64 --duration="$2s" -w json \
    | field requests_per_second
}

# Starts etcd with the same TLS flags and user as start-cluster.sh --secure.
start_secure_etcd() {
  mkdir -p "$CAIRN_DATA"
  make_certificates
  peer_tls
  etcd_scheme=https
  etcd_flags=("${tls_flags[@]}")
  export ETCDCTL_CACERT=$TLS/ca.pem ETCDCTL_CERT=$TLS/client.pem ETCDCTL_KEY=$TLS/client.key
  export CAIRN_ENDPOINTS=$ETCD_ENDPOINTS CAIRN_CACERT=$ETCDCTL_CACERT CAIRN_CERT=$ETCDCTL_CERT CAIRN_KEY=$ETCDCTL_KEY
  start_etcd "$CAIRN_DATA"
  enable_users
}

# measure plain|secure|etcd
measure() {
  local system=$1 kind rate
  unset CAIRN_ENDPOINTS CAIRN_CACERT CAIRN_CERT CAIRN_KEY
  case $system in
    plain) "$CAIRN_HOME/scripts/start-cluster.sh" 3 ;;
    secure) "$CAIRN_HOME/scripts/start-cluster.sh" --secure 3 ;;
    etcd) start_secure_etcd ;;
  esac >/dev/null
  bench put "$warm_seconds" >/dev/null
  for kind in put get; do
    rate=$(bench "$kind" "$seconds")
    figures[$kind/$system]+="$rate "
    say "$kind, 64 clients, $system: $rate requests/s"
  done
  stop_etcd
  "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null
  rm -rf "$CAIRN_DATA"
}

median_of() { median "${figures[$1]}"; }

require_etcd
mkdir -p "$DIR"
systems=(plain secure etcd)
for ((round = 1; round <= rounds; round++)); do
  for system in "${systems[@]}"; do
    measure "$system"
  done
  mapfile -t systems < <(printf '%s\n' "${systems[@]}" | tac)
done

say
say "| medians, requests a second | with TLS and users | without | ratio | etcd with them | ratio |"
say "|---|---|---|---|---|---|"
for kind in put get; do
  awk -v kind="$kind" -v a="$(median_of "$kind/secure")" -v b="$(median_of "$kind/plain")" -v c="$(median_of "$kind/etcd")" \
    'BEGIN { printf "| %s, 64 clients | %d | %d | **%.2f** | %d | **%.2f** |\n", kind, a, b, a / b, c, a / c }'
done
