#!/usr/bin/env bash
# Deletes a prefix by mistake under load and gets it back: by time, from a backup, after a kill, and as a restricted user.
# undo.sh [KEYS], 50000 by default. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

readonly KEYS=${1:-50000}
work=$(mktemp -d)
export CAIRN_DATA=$work/data XDG_CACHE_HOME=$work/cache PATH=$CAIRN_HOME/scripts:$PATH TZ=Asia/Kolkata
# The command line must not hold all keys.
export CAIRN_CLI_JAVA_OPTS=-Xmx48m
unset CAIRN_ENDPOINTS CAIRN_USER
readonly CAIRN=(cairn --command-timeout=60s --dial-timeout=30s)
background=()

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 "$CAIRN_DATA"/*.log >&2 || true; }
  kill -KILL "${background[@]}" 2>/dev/null || true
  stop-cluster.sh --purge >/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

run() { command "${CAIRN[@]}" "$@"; }

# start FILE ARGUMENT...: runs a command in the background.
start() {
  "${CAIRN[@]}" "${@:2}" >"$1" 2>&1 &
  background+=($!)
}

revision() { run get none -w json | grep -oP '"revision":\K[0-9]+'; }
count() { run get --prefix --count-only "$@"; }
has_keys() { (($(count "$1") > 0)); }
has_lines() { [[ $(grep -c "^$1$" "$work/events") == "$2" ]]; }
contents() { CAIRN_CLI_JAVA_OPTS='' run get --prefix /app/ | sha256sum; }
check_contents() { [[ $(contents) == "$original" ]] || die "$1 did not bring back the keys"; }

# Prints a local time that lies between the earlier and the later writes.
moment() {
  sleep 1.5
  date '+%F %T'
  sleep 0.5
}

start-cluster.sh >/dev/null
run bench fill --key-prefix=/app/ --key-space="$KEYS" --clients=4 >/dev/null
run put /app/greeting hello >/dev/null
original=$(contents)
start "$work/load" bench put --key-prefix=/load/ --clients=8 --rate=500 --duration=1h
eventually has_keys /load/

step "a prefix is deleted under load, and reverted by a local time while a watch looks on"
before=$(moment)
CAIRN_CLI_JAVA_OPTS='' start "$work/events" watch --prefix /app/ --rev=$(($(revision) + 1))
run del --prefix /app/ >/dev/null
expect "get --at" '^hello$' run get /app/greeting --at="$before"
expect "the zone" '\+05:30 \(assuming the zone Asia/Kolkata\) is revision [0-9]+$' run get /app/greeting --at="$before"
expect "diff" '^- /app/greeting hello$' run diff --prefix=/app/g --from="$before"
expect "the plan" 'transactions, so clients can see it half done' run revert --prefix=/app/ --to="$before" --plan
[[ $(count /app/) == 0 ]] || die "the plan wrote keys"
since=$SECONDS
expect "revert" "^$((KEYS + 1)) keys restored$" run revert --prefix=/app/ --to="$before"
say "  $((KEYS + 1)) keys in $((SECONDS - since)) s"
check_contents revert
eventually has_lines PUT $((KEYS + 1))
has_lines DELETE $((KEYS + 1)) || die "the watch saw other deletes"
kill "${background[@]}"
background=()
expect "the peers" . run hash

step "history keeps its times across a restart, and the time of a mistake is the one to revert to"
moment >/dev/null
run put /app/greeting wrong >/dev/null
mistake=$(run history /app/greeting -w json | grep -m 1 -oP '^.*?"time":"\K[^"]+')
stop-cluster.sh >/dev/null
start-cluster.sh >/dev/null
expect "history" "put .* $mistake" run history /app/greeting
expect "revert" '^/app/greeting overwritten$' run revert --prefix=/app/g --to="$mistake"
check_contents "a revert to the time of the mistake"

step "a revert waits while all peers restart"
mistake=$(run del --prefix /app/ -w json | grep -oP '"revision":\K[0-9]+')
start "$work/outage" revert --prefix=/app/ --to=$((mistake - 1)) --until="$mistake"
eventually has_keys /app/
kill -STOP "${background[@]}"
stop-cluster.sh >/dev/null
kill -CONT "${background[@]}"
eventually grep -q '^retrying: ' "$work/outage"
start-cluster.sh >/dev/null
wait "${background[@]}" || die "the revert failed: $(cat "$work/outage")"
background=()
check_contents "a revert through an outage"

step "a killed revert continues after a compaction"
good=$(revision)
before=$(moment)
run del --prefix /app/ >/dev/null
run backup save "$work/backups" >/dev/null
start "$work/killed" revert --prefix=/app/ --to="$good"
eventually has_keys /app/
kill -KILL "${background[@]}" || die "the revert was too fast to be killed"
wait "${background[@]}" 2>/dev/null || true
background=()
run compaction "$(revision)" >/dev/null
expect "again" '^continuing the unfinished run' run revert --prefix=/app/ --to="$good"
check_contents "the second run"

step "compacted history comes from a backup"
run del --prefix /app/ >/dev/null
expect_failure "a compacted time" 'is compacted; the oldest revision is' run revert --prefix=/app/ --to="$before"
expect_failure "a later time" 'the backup ends at' run revert --prefix=/app/ --to="$(moment)" --from="$(echo "$work"/backups/0*)"
expect "revert" "^$((KEYS + 1)) keys restored$" run revert --prefix=/app/ --to="$before" --from="$work/backups"
check_contents "the backup"
[[ -z $(find "$XDG_CACHE_HOME" -type f) ]] || die "files are left: $(find "$XDG_CACHE_HOME" -type f)"

step "a restricted user reverts only what she may write, and nothing by halves"
for command in 'user add root:r' 'user grant-role root root' 'user add ana:a' 'role add app' 'user grant-role ana app' \
  'role grant-permission app --prefix read /team/' 'role grant-permission app --prefix readwrite /team/a/' \
  'put /team/a/key 1' 'put /team/b/key 2' 'auth enable'; do
  read -r -a words <<<"$command"
  run "${words[@]}" >/dev/null
done
before=$(moment)
mistake=$(run --user=root:r del --prefix /team/ -w json | grep -oP '"revision":\K[0-9]+')
export CAIRN_USER=ana:a
expect_failure "everything" 'use a --prefix under which you may read every key' run undo "$mistake"
expect_failure "too much" 'use a --prefix under which you may write every key' run undo "$mistake" --prefix=/team/
[[ $(count /team/) == 0 ]] || die "a denied undo wrote keys"
expect "a plan" '^2 keys would be restored$' run undo "$mistake" --prefix=/team/ --plan
expect "her own" '^1 key restored$' run revert --prefix=/team/a/ --to="$before"
