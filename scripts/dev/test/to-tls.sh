#!/usr/bin/env bash
# Follows "From plaintext to TLS" of docs/guides/security.md, and checks after each restart that clients are served. Needs the
# ports of n1. Also tests etcdctl if it is in CAIRN_ETCD_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

dir=$(realpath "$(mktemp -d)")
readonly CERTS=$dir/tls HOSTS=(127.0.0.{1..3})
readonly PLAIN=(--endpoints='http://127.0.0.1:2379,http://127.0.0.2:2379,http://127.0.0.3:2379')
readonly SECURE=(--endpoints='https://127.0.0.1:2479,https://127.0.0.2:2479,https://127.0.0.3:2479' --cacert="$CERTS/ca.pem")
readonly CLIENT_TLS=(--cert-file="$CERTS/peer.pem" --key-file="$CERTS/peer.key")
readonly PEER_TLS=(--peer-cert-file="$CERTS/peer.pem" --peer-key-file="$CERTS/peer.key" --peer-trusted-ca-file="$CERTS/ca.pem")
unset CAIRN_ENDPOINTS CAIRN_USER CAIRN_CACERT CAIRN_CERT CAIRN_KEY
declare -A pids=()

clean_up() {
  local code=$?
  ((code == 0)) || tail -n 20 "$dir"/*.log >&2 || true
  kill "${pids[@]}" 2>/dev/null || true
  wait
  rm -rf "$dir"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$CAIRN_HOME/scripts/cairn" "$@"; }

# start HOST PEER_SCHEME FLAG...
start() {
  local name=n${1##*.}
  "$CAIRN_HOME/scripts/start-peer.sh" --name="$name" --data-dir="$dir/$name" --listen-peer-urls="$2://$1:2380" \
    --initial-cluster="n1=$2://127.0.0.1:2380,n2=$2://127.0.0.2:2380,n3=$2://127.0.0.3:2380" "${@:3}" >>"$dir/$name.log" 2>&1 </dev/null &
  pids[$1]=$!
}

# stop HOST
stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}"
  unset "pids[$1]"
}

# serves CLIENT_FLAG...: every member responds to a client with these flags, and the client can write.
serves() {
  eventually quietly cairn "$@" status
  expect "cairn" '^OK$' cairn "$@" --command-timeout=30s put key value
  [[ -z ${CAIRN_ETCD_BIN:-} ]] || expect "etcdctl" '^value$' "$CAIRN_ETCD_BIN/etcdctl" "$@" --command-timeout=30s get key
}

step "a cluster without TLS"
cairn cert ca --dir="$CERTS" >/dev/null
cairn cert peer --dir="$CERTS" --hosts=127.0.0.1,127.0.0.2,127.0.0.3 >/dev/null
for host in "${HOSTS[@]}"; do
  start "$host" http --listen-client-urls="http://$host:2379"
done
eventually quietly cairn "${PLAIN[@]}" put greeting hello

step "each peer opens a second client port"
for host in "${HOSTS[@]}"; do
  stop "$host"
  start "$host" http --listen-client-urls="http://$host:2379,https://$host:2479" --advertise-client-urls="http://$host:2379" "${CLIENT_TLS[@]}"
  serves "${PLAIN[@]}"
done

step "the clients move"
serves "${SECURE[@]}"

expect_failure "a member that is not listed" 'refusing to connect to http://127.0.0.2:2379 without TLS' \
  cairn --endpoints=https://127.0.0.1:2479 --cacert="$CERTS/ca.pem" --dial-timeout=30s --command-timeout=30s status

step "only commands that encrypt bulk data pay for the optimizing compiler"
compiler_level() { CAIRN_CLI_JAVA_OPTS=-XX:+PrintFlagsFinal cairn "$@" --help </dev/null | awk '$2 == "TieredStopAtLevel" {print $4}'; }
expect "a put" '^1$' compiler_level "${SECURE[@]}" put
expect "a read without TLS" '^1$' compiler_level "${PLAIN[@]}" log read
expect "a read" '^4$' compiler_level "${SECURE[@]}" log read
expect "a backup" '^4$' compiler_level backup verify

step "each peer closes its plaintext port"
for host in "${HOSTS[@]}"; do
  stop "$host"
  start "$host" http --listen-client-urls="https://$host:2479" --advertise-client-urls="https://$host:2479" "${CLIENT_TLS[@]}"
  serves "${SECURE[@]}"
done
expect_failure "a plaintext client" 'cannot reach' cairn "${PLAIN[@]}" get greeting

step "the peer ports switch together"
for host in "${HOSTS[@]}"; do
  stop "$host"
done
for host in "${HOSTS[@]}"; do
  start "$host" https --listen-client-urls="https://$host:2479" "${CLIENT_TLS[@]}" "${PEER_TLS[@]}"
done
serves "${SECURE[@]}"
expect "the data" '^hello$' cairn "${SECURE[@]}" get greeting

say "passed: from plaintext to TLS"
