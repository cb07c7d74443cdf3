# shellcheck shell=bash
# Defines the load that measures a quiet client while another client floods the same server. Sourced after loads.sh.
# shellcheck disable=SC2154 # seconds is set in turns.sh

# The `cairn bench` arguments of each flood. The flooding client has 16 connections.
declare -Ar FLOODS=(
  [ranges]="range --clients=100 --key-space=1000 --val-size=10000 --key-prefix=large/"
  [logins]="login --clients=200 --user=flooder:secret"
  [writes]="put --clients=2000 --val-size=65536 --key-prefix=flood/"
)
# The quiet client has one connection. Its 1,000 workers send each request on schedule even if responses take 10 s.
readonly QUIET=(mixed --rate=100 --clients=1000 --conns=1 --key-space=100 --key-prefix=quiet/)
# The quiet client starts first, and warms up until the flood reaches its full rate. The flood stops last.
readonly HEAD_START_SECONDS=2 RAMP_SECONDS=5 TAIL_SECONDS=2

# leader_endpoint SYSTEM [ETCDCTL_ARGUMENT...]
leader_endpoint() {
  control "$@" endpoint status -w fields | tr -d '"' \
    | awk '$1 == "MemberID" { id = $3 "" } $1 == "Leader" { leads = $3 == id } $1 == "Endpoint" && leads { print $3 }'
}

# enable_users SYSTEM
enable_users() {
  control "$1" user add root:secret
  control "$1" user add flooder:secret
  control "$1" user grant-role root root 2>/dev/null
  control "$1" auth enable 2>/dev/null
}

# bench_at ENDPOINT ARGUMENT...: runs `cairn bench` with a long timeout, so that slow responses count as latency instead
# of errors. Failures appear in the report.
bench_at() { cairn --endpoints="$1" --command-timeout=30s bench "${@:2}" -w json || true; }

# flooded SYSTEM FLOOD [--user=NAME:PASSWORD]: prints the quiet client's latency and errors, and the flooding client's rate.
flooded() {
  local leader quiet flood arguments
  leader=$(leader_endpoint "$1" "${@:3}") || return
  read -r -a arguments <<<"${FLOODS[$2]}"
  bench_at "$leader" "${QUIET[@]}" "${@:3}" --warmup=$((HEAD_START_SECONDS + RAMP_SECONDS))s --duration="${seconds}s" >"$DIR/quiet.json" &
  quiet=$!
  sleep "$HEAD_START_SECONDS"
  flood=$(bench_at "$leader" "${arguments[@]}" --warmup="${RAMP_SECONDS}s" --duration=$((seconds + TAIL_SECONDS))s)
  wait "$quiet"
  from_json <"$DIR/quiet.json" | grep -E '^(p50|p99|errors) ' || return
  say "rate $(field requests_per_second <<<"$flood")"
}
