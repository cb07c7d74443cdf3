#!/usr/bin/env bash
# Runs conf/examples/Orders.java through a killed leader, a killed worker and a restore, and counts the invoices.
# orders.sh [ORDERS], 100000 by default. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly ORDERS=${1:-100000}
readonly MEMBERS=n1=http://127.0.0.1:2380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380
work=$(mktemp -d)
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB PATH=$CAIRN_HOME/scripts:$PATH
export CAIRN_ENDPOINTS=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379
unset CAIRN_USER
declare -A pids=()
find_java javac

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed with the totals $(totals 2>&1); the last lines of each log:"; tail -n 20 "$work"/*.out "$CAIRN_DATA"/*.log >&2 || true; }
  kill -KILL "${pids[@]}" 2>/dev/null || true
  stop-cluster.sh --purge >/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

readonly PROGRAM=("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Dlogback.configurationFile="$CAIRN_HOME/conf/logback-cli.xml"
  -cp "$CAIRN_HOME/ratis-app/target/cairn/lib/*" "$CAIRN_HOME/conf/examples/Orders.java")

# start ROLE [ARGUMENT]
start() {
  "${PROGRAM[@]}" "$@" >>"$work/$1.out" 2>&1 &
  pids[$1]=$!
  disown
}

run() { cairn --command-timeout=30s --dial-timeout=30s "$@"; }
invoices() { curl -sf "127.0.0.1:${1:-2379}/v3/log/info" -d '{"log": "invoices"}' | grep -oP '"next":"\K[0-9]+'; }
has_billed() { (($(invoices "${2:-}" || echo 0) > $1)); }
totals() { run get totals --print-value-only; }
has_projected() { [[ $(totals) =~ \"placed\":([0-9]+),\"billed\":([0-9]+) ]] && ((BASH_REMATCH[1] + BASH_REMATCH[2] >= $1)); }
kill_peer() { kill -KILL "$(<"$CAIRN_DATA/$1.pid")"; }

start-cluster.sh >/dev/null
start place "$ORDERS"
start bill
start project

step "the leader is killed"
eventually has_billed $((ORDERS / 20))
kill_peer "$(eventually run leader)"
start-cluster.sh >/dev/null

step "the worker is killed"
eventually has_billed $((ORDERS / 10))
kill -KILL "${pids[bill]}"
start bill

step "all peers are lost, and a backup that lacks the last invoices is restored"
run backup save "$work/backups" >/dev/null
saved=$(invoices)
((saved < ORDERS)) || die "the worker had finished before the backup"
eventually has_billed "$saved"
for name in n1 n2 n3; do kill_peer $name; done
kill -KILL "${pids[place]}" 2>/dev/null || true
rm -rf "$CAIRN_DATA"
run backup restore "$work/backups" --all="$CAIRN_DATA" --initial-cluster=$MEMBERS >/dev/null 2>&1
start-cluster.sh >/dev/null
"${PROGRAM[@]}" place "$ORDERS"

step "each order is billed once"
for part in 1 2 3 4; do eventually has_billed $((ORDERS * part / 4)); done
# The projection reads both the orders and the invoices, so it may still be far behind.
for part in {1..8}; do eventually has_projected $((ORDERS * part / 4)); done
expect "the totals" "^\\{\"placed\":$ORDERS,\"billed\":$ORDERS,\"cents\":$((100 * ORDERS))}$" totals
expect "the invoices" "^$ORDERS orders, $ORDERS invoices for $ORDERS of them$" "${PROGRAM[@]}" check
expect "the lag" 'billing +order/\* +[0-9]+ +0 +caught up' run log cursor list
eventually bash -c "curl -s 127.0.0.1:2379/metrics | grep -qx 'cairn_cursor_lag_records{cursor=\"billing\"} 0'"
say "passed: $ORDERS orders"
