#!/usr/bin/env bash
# Tests that a peer can join over a 700 kbit/s link, where the snapshot transfer takes much longer than the request
# timeout. Needs root and a private network namespace, so run it with in-namespace.sh.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly RATE=700kbit NEAR=10.72.0.1 FAR=10.72.0.2
# The snapshot is about 2 MB, and takes 25 s to transfer.
readonly VALUES=20 VALUE_BYTES=100000
readonly JOIN_SECONDS=240
export CAIRN_ENDPOINTS=$NEAR:2379
unset CAIRN_CACERT CAIRN_CERT CAIRN_KEY CAIRN_USER

require_build
work=$(mktemp -d)
pids=()

clean_up() {
  local code=$?
  ((code == 0)) || tail -n 20 "$work"/*.log >&2 || true
  kill -KILL "${pids[@]}" 2>/dev/null || true
  wait 2>/dev/null
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$CAIRN_HOME/scripts/cairn" --command-timeout=30s "$@"; }

# start NAME HOST MEMBERS STATE [PREFIX...]
start() {
  "${@:5}" "$CAIRN_HOME/scripts/start-peer.sh" --name="$1" --data-dir="$work/$1" --initial-cluster="$3" --initial-cluster-state="$4" \
    --{listen,advertise}-client-urls="http://$2:2379" --{listen,initial-advertise}-peer-urls="http://$2:2380" &>"$work/$1.log" &
  pids+=($!)
}

has_own_network() { [[ $(readlink "/proc/$1/ns/net") != $(readlink /proc/self/ns/net) ]]; }

step "two networks with a slow link between them"
unshare --net sleep infinity &
pids+=($!)
far=(nsenter --target "${pids[0]}" --net)
eventually has_own_network "${pids[0]}"
ip link add near type veth peer name far netns "${pids[0]}"
ip address add "$NEAR/24" dev near
ip link set near up
"${far[@]}" sh -c "ip address add $FAR/24 dev far && ip link set far up && ip link set lo up"
tc qdisc add dev near root tbf rate "$RATE" burst 16kb latency 200ms

step "one peer with a snapshot"
start n1 "$NEAR" "n1=http://$NEAR:2380" new
eventually quietly cairn put ready yes
for ((i = 0; i < VALUES; i++)); do
  head -c "$VALUE_BYTES" /dev/urandom | cairn put "key$i" >/dev/null
done
cairn snapshot create

step "a second peer joins over the link"
cairn member add n2 --peer-urls="http://$FAR:2380" >/dev/null
start n2 "$FAR" "n1=http://$NEAR:2380,n2=http://$FAR:2380" existing "${far[@]}"
began=$SECONDS
until grep -q 'startup took' "$work/n2.log"; do
  ((SECONDS - began < JOIN_SECONDS)) || die "n2 has not joined after $JOIN_SECONDS s"
  sleep 1
done
grep -q 'installed the snapshot' "$work/n2.log" || die "n2 needed no snapshot"
expect "the comparison" . cairn hash
say "passed: a peer joined over a link of $RATE in $((SECONDS - began)) s"
