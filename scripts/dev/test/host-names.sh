#!/usr/bin/env bash
# Tests a TLS cluster whose host names contain underscores, as in Docker Swarm and Compose. Java's URI and TLS classes
# and gRPC's resolver all reject such names. Needs the ports of n1.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

dir=$(realpath "$(mktemp -d)")
readonly CERTS=$dir/tls
unset CAIRN_USER
export CAIRN_JAVA_OPTS=-Djdk.net.hosts.file=$dir/hosts CAIRN_CLI_JAVA_OPTS=-Djdk.net.hosts.file=$dir/hosts
export CAIRN_ENDPOINTS=https://shop_1:2379 CAIRN_CACERT=$CERTS/ca.pem
pids=()

clean_up() {
  local code=$?
  ((code == 0)) || tail -n 20 "$dir"/*.log >&2 || true
  ((${#pids[@]} == 0)) || kill "${pids[@]}" 2>/dev/null || true
  wait
  rm -rf "$dir"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$CAIRN_HOME/scripts/cairn" "$@"; }

# start NUMBER FLAG...
start() {
  local name=n$1 url=https://shop_$1
  shift
  "$CAIRN_HOME/scripts/start-peer.sh" --name="$name" --data-dir="$dir/$name" --listen-client-urls="$url:2379" --listen-peer-urls="$url:2380" \
    --cert-file="$CERTS/$name.pem" --key-file="$CERTS/$name.key" --peer-cert-file="$CERTS/$name.pem" --peer-key-file="$CERTS/$name.key" \
    --peer-trusted-ca-file="$CERTS/ca.pem" "$@" >"$dir/$name.log" 2>&1 </dev/null &
  pids+=($!)
}

printf '127.0.0.1 localhost shop_1 other_1\n127.0.0.2 shop_2\n' >"$dir/hosts"
cairn cert ca --dir="$CERTS" >/dev/null
for i in 1 2; do
  cairn cert peer "n$i" --hosts="shop_$i" --dir="$CERTS" >/dev/null
done

step "an initial member, and its clients"
start 1
eventually cairn put greeting hello >/dev/null 2>&1
expect "the benchmark" '.' cairn bench fill --key-space=10 --val-size=10
expect_failure "another name of the same address" 'other_1' cairn --endpoints=https://other_1:2379 get greeting

step "a member that joins"
cairn member add n2 --peer-urls=https://shop_2:2380 >/dev/null
start 2 --initial-cluster-state=existing --initial-cluster=n1=https://shop_1:2380,n2=https://shop_2:2380
eventually cairn --endpoints=https://shop_2:2379 put greeting again >/dev/null 2>&1
expect "the status" 'shop_2' cairn status

say "passed: host names with underscores"
