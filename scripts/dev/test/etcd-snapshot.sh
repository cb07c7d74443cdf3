#!/usr/bin/env bash
# Snapshot round trip from Cairn to etcd and back, preserving keys, leases, users and hashes. Then a Cairn cluster
# follows an etcd under write load, loses its leader along the way, and takes over.
# Needs the ports of n1 to n3, and etcd 3.7 with etcdctl and etcdutl in CAIRN_ETCD_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

if [[ -z ${CAIRN_ETCD_BIN:-} ]]; then
  say "SKIPPED: nothing was exchanged with etcd; set CAIRN_ETCD_BIN=\$(scripts/dev/test/etcd.sh)"
  exit 0
fi

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly ENDPOINT=127.0.0.1:2379
# For an etcd running alongside Cairn.
readonly OLD_PORT=4379
readonly OLD=127.0.0.1:$OLD_PORT
readonly WRITES=100
find_java java

CAIRN_DATA=$(realpath "$(mktemp -d)")
export CAIRN_DATA
unset CAIRN_ENDPOINTS CAIRN_USER
# etcdctl logs in within its dial timeout, and checking a password takes seconds on a busy machine.
export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m
etcd_pid=
writer_pid=

clean_up() {
  local code=$?
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$CAIRN_DATA"/*.log "$CAIRN_DATA"/*.out >&2 2>/dev/null || true
  fi
  [[ -z $writer_pid ]] || kill "$writer_pid" 2>/dev/null || true
  [[ -z $etcd_pid ]] || kill "$etcd_pid" 2>/dev/null || true
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$CAIRN_DATA"
  exit "$code"
}
trap clean_up EXIT

as_root() { as_root_at "$ENDPOINT" "$@"; }

as_root_at() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$1" --user=root:secret "${@:2}"; }

as_alice() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ENDPOINT" --user=alice:secret "$@"; }

# served_hash [ENDPOINT]: prints the KV hash that the server reports.
served_hash() { as_root_at "${1:-$ENDPOINT}" endpoint hashkv -w json | grep -o '"hash":[0-9]*' | cut -d: -f2; }

# saved_hash FILE: as etcd's tool computes it. The tool writes to the file, so it gets a copy.
saved_hash() {
  cp "$1" "$CAIRN_DATA/copy.db"
  "$CAIRN_ETCD_BIN/etcdutl" hashkv "$CAIRN_DATA/copy.db" -w json | grep -o '"hash":[0-9]*' | cut -d: -f2
}

# same WHAT HASH OTHER
same() { [[ -n $2 && $2 == "$3" ]] || die "$1: the hashes are '$2' and '$3'"; }

# is_copied KEY
is_copied() { [[ -n $(as_root get "$1" --print-value-only 2>/dev/null) ]]; }

# check_contents: checks that the current server has the data written to the original cluster.
check_contents() {
  expect "a key" '^value 400$' as_root get key40 --print-value-only
  expect "a deleted key" '"Count" : 0$' as_root get gone --count-only -w fields
  expect "the lease" "TTL\\(6000s\\).*attached keys\\(\\[leased\\]\\)" as_root lease timetolive --keys "$lease"
  expect "a user in her place" '^hello$' as_alice get /app/greeting --print-value-only
  expect_failure "a user elsewhere" 'permission denied' as_alice get key40
  expect_failure "no user" 'user name is empty' "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ENDPOINT" get key40
}

# log_in: prints a token for alice.
log_in() { curl -sS "http://$ENDPOINT/v3/auth/authenticate" -d '{"name":"alice","password":"secret"}' | sed 's/.*"token": *"\([^"]*\)".*/\1/'; }

# check_token: checks a token issued before the migration.
check_token() {
  expect "a JWT of the other system" '^hello$' "${anybody[@]}" --auth-jwt-token="$token" get /app/greeting --print-value-only
}

step "a Cairn with keys, a log, a lease, a compaction and users"
"$SCRIPTS/cairn" cert ca --dir="$CAIRN_DATA/jwt" >/dev/null
export ETCD_AUTH_TOKEN=jwt,sign-method=ES256,priv-key=$CAIRN_DATA/jwt/ca.key,pub-key=$CAIRN_DATA/jwt/ca.pem,ttl=1h
"$SCRIPTS/start-cluster.sh" 1 >/dev/null
anybody=("$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ENDPOINT")
lease=$("${anybody[@]}" lease grant 6000 | cut -d' ' -f2)
"${anybody[@]}" put leased yes --lease="$lease" >/dev/null
"${anybody[@]}" put gone soon >/dev/null
"${anybody[@]}" del gone >/dev/null
"${anybody[@]}" put /app/greeting hello >/dev/null
"$SCRIPTS/cairn" bench fill --key-space=20000 --val-size=500 >/dev/null
{
  printf '\n'
  for i in {1..50}; do
    printf 'put key%d "value %d"\n' "$i" $((i * 10))
  done
  printf '\n\n'
} | "${anybody[@]}" txn >/dev/null
"${anybody[@]}" compact 20 >/dev/null
"$SCRIPTS/cairn" log append orders first second >/dev/null
"${anybody[@]}" user add root:secret >/dev/null
"${anybody[@]}" user grant-role root root >/dev/null
"${anybody[@]}" user add alice:secret >/dev/null
"${anybody[@]}" role add app >/dev/null
"${anybody[@]}" role grant-permission app --prefix=true readwrite /app/ >/dev/null
"${anybody[@]}" user grant-role alice app >/dev/null
"${anybody[@]}" auth enable >/dev/null
check_contents
token=$(log_in)

step "etcd's tools accept its snapshot"
as_root snapshot save "$CAIRN_DATA/cairn.db" >/dev/null
expect "snapshot status" '3\.6\.0' "$CAIRN_ETCD_BIN/etcdutl" snapshot status "$CAIRN_DATA/cairn.db" -w json
served=$(served_hash)
same "etcdutl hashkv" "$served" "$(saved_hash "$CAIRN_DATA/cairn.db")"
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null

step "an etcd starts from it"
"$CAIRN_ETCD_BIN/etcdutl" snapshot restore "$CAIRN_DATA/cairn.db" --data-dir="$CAIRN_DATA/etcd" >/dev/null 2>&1
"$CAIRN_ETCD_BIN/etcd" --data-dir="$CAIRN_DATA/etcd" --log-level=warn >"$CAIRN_DATA/etcd.log" 2>&1 </dev/null &
etcd_pid=$!
eventually as_root endpoint health >/dev/null 2>&1
check_contents
check_token
token=$(log_in)
same "etcd" "$served" "$(served_hash)"
as_root put after-etcd yes >/dev/null
as_root defrag >/dev/null

step "and a Cairn of three from that one's snapshot"
as_root snapshot save "$CAIRN_DATA/etcd.db" >/dev/null
served=$(served_hash)
expect_failure "the directory of an etcd that runs" 'an etcd is running' "$SCRIPTS/cairn" backup verify "$CAIRN_DATA/etcd"
kill "$etcd_pid"
wait "$etcd_pid" || true
etcd_pid=
expect "backup verify" "hash $(printf '%08x' "$served")" "$SCRIPTS/cairn" backup verify "$CAIRN_DATA/etcd.db"
"$SCRIPTS/start-cluster.sh" --from-etcd "$CAIRN_DATA/etcd.db" >/dev/null
check_contents
check_token
unset ETCD_AUTH_TOKEN
expect "what was written to etcd" '^yes$' as_root get after-etcd --print-value-only
expect "the log, which etcd has kept" 'second' "$SCRIPTS/cairn" --user=root:secret --command-timeout=30s --dial-timeout=30s log read orders
expect "its check" 'confirmed' "$SCRIPTS/cairn" --user=root:secret --command-timeout=30s --dial-timeout=30s check
expect_failure "a second cluster in the same place" 'there is a cluster' "$SCRIPTS/start-cluster.sh" --from-etcd "$CAIRN_DATA/etcd.db"

step "the same with TLS, from the data directory"
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
"$SCRIPTS/start-cluster.sh" --secure --from-etcd "$CAIRN_DATA/etcd" 1 >/dev/null
expect "a key" '^value 400$' "$SCRIPTS/cairn" get key40
expect "the last write" '^yes$' "$SCRIPTS/cairn" get after-etcd

step "a damaged file is rejected, and no cluster is created"
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
head -c 1000000 "$CAIRN_DATA/etcd.db" >"$CAIRN_DATA/cut.db"
expect_failure "a cut file" 'truncated' "$SCRIPTS/start-cluster.sh" --secure --from-etcd "$CAIRN_DATA/cut.db"
[[ ! -e $CAIRN_DATA/tls ]] || die "the next cluster would have TLS without being asked"
[[ -z $(compgen -G "$CAIRN_DATA/n?") ]] || die "something was made of a cut file"

step "so is the directory of an etcd that was killed before it had saved a write"
"$CAIRN_ETCD_BIN/etcd" --data-dir="$CAIRN_DATA/etcd" --log-level=warn --backend-batch-interval=1h >"$CAIRN_DATA/etcd.log" 2>&1 </dev/null &
etcd_pid=$!
eventually as_root put only-logged yes >/dev/null 2>&1
kill -KILL "$etcd_pid"
wait "$etcd_pid" 2>/dev/null || true
expect_failure "a killed etcd" 'could lose writes: its write-ahead log has entries' "$SCRIPTS/start-cluster.sh" --from-etcd "$CAIRN_DATA/etcd"
expect "its advice to accept the loss" '^n1 ' "$SCRIPTS/cairn" import etcd --skip-hash-check "$CAIRN_DATA/etcd/member/snap/db" \
  --all "$CAIRN_DATA/lossy" --initial-cluster=n1=http://127.0.0.1:2380

step "a Cairn that follows an etcd until writes to that etcd stop"
"$CAIRN_ETCD_BIN/etcd" --data-dir="$CAIRN_DATA/etcd" --log-level=warn --listen-client-urls="http://$OLD" \
  --advertise-client-urls="http://$OLD" --listen-peer-urls="http://127.0.0.1:$((OLD_PORT + 1))" >"$CAIRN_DATA/etcd.log" 2>&1 </dev/null &
etcd_pid=$!
eventually as_root_at "$OLD" endpoint health >/dev/null 2>&1
as_root_at "$OLD" snapshot save "$CAIRN_DATA/old.db" >/dev/null
(for ((i = 0; i < WRITES; i++)); do as_root_at "$OLD" put "followed/$i" "$i" >/dev/null; done) &
writer_pid=$!
"$SCRIPTS/start-cluster.sh" --from-etcd "$CAIRN_DATA/old.db" --exact >/dev/null
"$SCRIPTS/cairn" --user=root:secret migrate --from="$OLD" --from-user=root:secret --quiet=5s >"$CAIRN_DATA/migrate.out" 2>&1 </dev/null &
migration_pid=$!
eventually is_copied followed/1
leader=$("$SCRIPTS/cairn" --user=root:secret leader)
kill -KILL "$(<"$CAIRN_DATA/$leader.pid")"
wait "$writer_pid"
writer_pid=
wait "$migration_pid" || die "cairn migrate: $(<"$CAIRN_DATA/migrate.out")"
"$SCRIPTS/start-cluster.sh" >/dev/null 2>&1
expect "the last write" "^$((WRITES - 1))\$" as_root get "followed/$((WRITES - 1))" --print-value-only
same "cairn migrate" "$(served_hash "$OLD")" "$(served_hash)"
check_contents
! grep "users or roles" "$CAIRN_DATA/migrate.out" || die "users and roles did not change"

step "a migration from Cairn says that it leaves the log behind"
expect "cairn migrate" 'same keys at revision' "$SCRIPTS/cairn" --endpoints="$OLD" --user=root:secret migrate \
  --from="$ENDPOINT" --from-user=root:secret --quiet=1ms --hold-leases=0s

say "passed: in and out of etcd"
