#!/usr/bin/env bash
# Tests the flags of start-cluster.sh: --state-machine, with the session of docs/guides/state-machines.md, and --from-etcd.
# Needs the ports of n1 to n3, and for --from-etcd, etcd and etcdctl in CAIRN_ETCD_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

work=$(mktemp -d)
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB PATH=$CAIRN_HOME/scripts:$PATH
unset CAIRN_ENDPOINTS CAIRN_USER
etcd=

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 "$CAIRN_DATA"/*.log >&2 || true; }
  [[ -z $etcd ]] || kill "$etcd" || true
  purge || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { command cairn --command-timeout=30s --dial-timeout=30s "$@"; }

purge() { stop-cluster.sh "$@" --purge >/dev/null; }

step "the bank of the guide runs from its source file, and a wiped peer does not need that file"
cp "$CAIRN_HOME/conf/examples/Bank.java" "$work"
start-cluster.sh --state-machine="$work/Bank.java" >/dev/null
run_transcript "$CAIRN_HOME/docs/guides/state-machines.md"
expect "the retention" 'remembered for 1h' cairn idempotency-keys --retention=1h
rm "$work/Bank.java"
purge n3
start-cluster.sh n3 >/dev/null
expect "the wiped peer" '"balance":4' cairn --endpoints=127.0.0.1:32379 query --consistency=s '{"account": "bo"}'
purge

if [[ -z ${CAIRN_ETCD_BIN:-} ]]; then
  say "NOT RUN: --from-etcd; set CAIRN_ETCD_BIN=\$(scripts/dev/install/etcd.sh)"
  exit 0
fi

step "an etcd with a user saves a snapshot"
"$CAIRN_ETCD_BIN/etcd" --data-dir="$work/etcd" &>"$work/etcd.log" </dev/null &
etcd=$!
eventually quietly cairn put from etcd
{ cairn user add root:secret && cairn user grant-role root root && cairn auth enable; } >/dev/null
"$CAIRN_ETCD_BIN/etcdctl" --user=root:secret --dial-timeout=1m snapshot save "$work/etcd.db" &>/dev/null
kill "$etcd"
wait "$etcd" || true
etcd=

step "a truncated snapshot creates no cluster"
head -c 10000 "$work/etcd.db" >"$work/truncated.db"
expect_failure "a truncated file" 'it is truncated' start-cluster.sh --secure --from-etcd "$work/truncated.db"
[[ ! -e $CAIRN_DATA/tls ]] || die "the next cluster would have TLS without --secure"
[[ -z $(compgen -G "$CAIRN_DATA/n?") ]] || die "a data directory was created from a truncated file"

step "--exact keeps the revision, and an existing cluster is not replaced"
expect "the import" 'no lease expires' start-cluster.sh --from-etcd "$work/etcd.db" --exact
expect "the revision" '"revision":2[,}]' cairn --user=root:secret get from -w json
expect "the history" '^ETCD_AUTO_COMPACTION_RETENTION=0$' tr '\0' '\n' <"/proc/$(<"$CAIRN_DATA/n1.pid")/environ"
expect_failure "a second cluster" 'already contains a cluster' start-cluster.sh --from-etcd "$work/etcd.db"
purge

step "a data directory becomes a cluster with TLS"
start-cluster.sh --secure --from-etcd "$work/etcd" 1 >/dev/null
expect "the key" '^etcd$' cairn get from
say "passed: the flags of start-cluster.sh"
