#!/usr/bin/env bash
# Follows "Moving from etcd, and back" of docs/guides/from-etcd.md with each release of etcd: the one in CAIRN_ETCD_BIN, and those
# of older-etcd.sh in OLDER_ETCD. Needs the ports of n1.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

if [[ -z ${CAIRN_ETCD_BIN:-} ]]; then
  say "SKIPPED: nothing moved from etcd; set CAIRN_ETCD_BIN=\$(scripts/dev/test/etcd.sh)"
  exit 0
fi

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly CAIRN=127.0.0.1:2379 ETCD=127.0.0.1:4379
# Long enough for a client to renew on a busy machine.
readonly SHORT_TTL=6
# Fits the default --max-request-bytes in a put, but not in a transaction with conditions.
readonly LARGEST_VALUE=$((1536 * 1024 - 42))

dir=$(realpath "$(mktemp -d)")
export CAIRN_DATA=$dir/cairn
unset CAIRN_ENDPOINTS CAIRN_USER
# etcdctl logs in within its dial timeout, and checking a password takes seconds on a busy machine.
export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m
declare -A pids=()

clean_up() {
  local code=$?
  ((code == 0)) || tail -n 20 "$dir"/*.out "$CAIRN_DATA"/*.log >&2 || true
  ((${#pids[@]} == 0)) || kill "${pids[@]}" 2>/dev/null || true
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$dir"
  exit "$code"
}
trap clean_up EXIT

# start NAME COMMAND...
start() {
  "${@:2}" >"$dir/$1.out" 2>&1 </dev/null &
  pids[$1]=$!
}

stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || true
  unset "pids[$1]"
}

# at ENDPOINT ARGUMENT...: etcdctl as root.
at() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$1" --user=root:secret "${@:2}"; }

anybody() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ETCD" "$@" >/dev/null; }

has() { [[ -n $(at "$1" get "$2" --keys-only) ]]; }

lacks() { at "$1" get "$2" --count-only -w fields | grep '"Count" : 0$' >/dev/null; }

revision() { at "$1" get none -w fields | sed -n 's/^"Revision" : //p'; }

# contents ENDPOINT: a digest of all keys with their values, revisions, versions and leases.
contents() { at "$1" get '' --prefix -w fields | sed -n '/^"Key"/,$p' | sha256sum; }

# start_etcd PROGRAM FLAG...
start_etcd() {
  start etcd "$@" --data-dir="$dir/etcd" --listen-client-urls="http://$ETCD" --advertise-client-urls="http://$ETCD" \
    --listen-peer-urls=http://127.0.0.1:4380 --bcrypt-cost=4
  eventually curl -fs -o /dev/null "http://$ETCD/health"
}

grant() { at "$ETCD" lease grant "$1" | cut -d' ' -f2; }

fill() {
  anybody user add root:secret
  anybody role add root
  anybody user grant-role root root
  anybody user add alice:secret
  anybody role add app
  anybody role grant-permission app --prefix=true readwrite /app/
  anybody user grant-role alice app
  anybody put /app/greeting hi
  anybody put /app/greeting hello
  anybody auth enable
  long=$(grant 6000)
  at "$ETCD" put long-lived yes --lease="$long" >/dev/null
  local short
  short=$(grant "$SHORT_TTL")
  start holder "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ETCD" --user=root:secret lease keep-alive "$short"
  at "$ETCD" put short-lived yes --lease="$short" >/dev/null
}

check_users_and_leases() {
  local alice=("$CAIRN_ETCD_BIN/etcdctl" --endpoints="$1" --user=alice:secret)
  expect "a user in her place" '^hello$' "${alice[@]}" get /app/greeting
  expect_failure "a user elsewhere" 'permission denied' "${alice[@]}" get long-lived
  expect "a lease" 'TTL\(6000s\).*attached keys\(\[long-lived\]\)' at "$1" lease timetolive --keys "$long"
}

has_expired() { [[ $(at "$ETCD" lease timetolive "$1") == *expired* ]]; }

# Returns once a lease that nobody renews would have expired in either cluster.
outlast_short_lease() {
  eventually has_expired "$(grant $((SHORT_TTL + 3)))"
}

# watch_from REVISION PATTERN: a watch of Cairn from that revision prints the pattern.
watch_from() {
  start watch "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$CAIRN" --user=root:secret watch /app/ --prefix --rev="$1"
  eventually grep -q "$2" "$dir/watch.out"
  stop watch 2>/dev/null || true
}

follow() {
  local migrate=("$SCRIPTS/cairn" --user=root:secret migrate --from="$ETCD" --from-user=root:secret) seen
  at "$ETCD" snapshot save "$dir/etcd.db" >/dev/null 2>&1
  (cd "$dir" && python3 -m zipfile -c etcd.db.zip etcd.db)
  expect "the import" 'no lease expires' "$SCRIPTS/start-cluster.sh" --from-etcd "$dir/etcd.db.zip" --exact 1
  seen=$(revision "$ETCD")
  at "$ETCD" put /app/later written-meanwhile >/dev/null
  head -c "$LARGEST_VALUE" /dev/zero | tr '\0' x | at "$ETCD" put large >/dev/null
  at "$ETCD" role add later >/dev/null
  outlast_short_lease

  start migrate "${migrate[@]}" --quiet=1h
  eventually has "$CAIRN" large
  stop migrate
  outlast_short_lease
  expect_failure "without a user" 'old cluster cannot be read.*--from-user' "$SCRIPTS/cairn" --user=root:secret migrate --from="$ETCD"
  start migrate "${migrate[@]}" --quiet=1s --hold-leases=1h
  eventually grep -q 'point its clients' "$dir/migrate.out"
  expect "the end" "both clusters hold the same keys at revision $(revision "$ETCD") .* 2 leases" cat "$dir/migrate.out"
  expect "the new role" 'users or roles' cat "$dir/migrate.out"

  check_users_and_leases "$CAIRN"
  watch_from $((seen + 1)) written-meanwhile
  outlast_short_lease
  has "$CAIRN" short-lived || die "a lease expired before its holder had to move"
  stop migrate
  eventually lacks "$CAIRN" short-lived
  stop holder
  eventually lacks "$ETCD" short-lived
  [[ $(contents "$ETCD") == "$(contents "$CAIRN")" ]] || die "the copy differs"
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null
}

import_directory() {
  local wanted last
  wanted=$(contents "$ETCD")
  last=$(revision "$ETCD")
  [[ $1 != 3.[45] ]] || curl -fsS -o /dev/null -X PUT "http://$ETCD/v2/keys/network/config" -d value=old
  at "$ETCD" del missing >/dev/null
  stop etcd
  "$SCRIPTS/start-cluster.sh" --from-etcd "$dir/etcd" 1 >"$dir/import.out" 2>&1 || die "the import failed"
  [[ $1 != 3.[45] ]] || expect "keys of the v2 API" 'such as /network/config, are not imported' cat "$dir/import.out"
  [[ $(contents "$CAIRN") == "$wanted" ]] || die "the imported keys differ"
  check_users_and_leases "$CAIRN"
  (($(revision "$CAIRN") > last + 1000000)) || die "the revision did not rise"
  watch_from "$last" 'has been compacted'
  rm -r "$dir/etcd"
}

move_back() {
  at "$CAIRN" snapshot save "$dir/cairn.db" >/dev/null 2>&1
  at "$CAIRN" put /app/later written-to-cairn >/dev/null
  "$CAIRN_ETCD_BIN/etcdutl" snapshot restore "$dir/cairn.db" --data-dir="$dir/etcd" >/dev/null 2>&1
  start_etcd "$CAIRN_ETCD_BIN/etcd"
  expect "migrate" '1 revisions copied' "$SCRIPTS/cairn" --endpoints="$ETCD" --user=root:secret \
    migrate --from="$CAIRN" --from-user=root:secret --quiet=1s --hold-leases=0s
  [[ $(contents "$ETCD") == "$(contents "$CAIRN")" ]] || die "the copy in etcd differs"
  check_users_and_leases "$ETCD"
}

[[ -n ${OLDER_ETCD:-} ]] || warn "NOT TRIED: etcd 3.4 to 3.6; set OLDER_ETCD=\$(scripts/dev/test/older-etcd.sh)"
for program in ${OLDER_ETCD:+"$OLDER_ETCD"/3.?/etcd} "$CAIRN_ETCD_BIN/etcd"; do
  release=$("$program" --version | sed -n 's/^etcd Version: \([0-9]*\.[0-9]*\).*/\1/p')
  flags=()
  [[ $release != 3.[45] ]] || flags=(--enable-v2)
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null
  start_etcd "$program" "${flags[@]}"
  fill
  step "etcd $release: follow it from a zipped snapshot, with a late and an interrupted migrate"
  follow "$release"
  step "etcd $release: import its data directory"
  import_directory "$release"
done
step "and back"
move_back

say "passed: moving from etcd, and back"
