# shellcheck shell=bash
# Defines the outages of bench.sh. Servers are killed or wiped, and the time from the start of their process to their
# first successful request is measured. For ZooKeeper, the measurement ends when the server reports its role.
# Each outage is called as OUTAGE SYSTEM and prints figures, like a load. Sourced after drivers.sh.
# shellcheck disable=SC2154 # shrink and rounds are set in turns.sh

# The number of puts before a kill, which each system has to recover.
readonly PUTS_BEFORE_KILL=8000
readonly AWAY_SECONDS=15 AWAY_PUTS_PER_SECOND=500
# etcd drops a request that arrives before it has a leader, so the next attempt must follow soon.
readonly ATTEMPT_TIMEOUT=500ms
readonly RECOVERY_SECONDS_MAX=600

# outage WORDS SYSTEM ROUND OUTAGE: measures an outage. Unlike the function turn, it uses no subshell, so that this
# shell owns the restarted servers.
outage() {
  "$4" "$2" >"$DIR/report"
  record "$1" "$2" "$3" "$(<"$DIR/report")"
}

# in_rounds WORDS OUTAGE: measures the outage on every system in each round, and prints the row.
in_rounds() {
  local round system
  for ((round = 1; round <= rounds; round++)); do
    for system in $(in_order "$round"); do
      outage "$1" "$system" "$round" "$2"
    done
  done
  show "$1" ms
}

server_pid() { pids "$1" | sed -n "$(($2 + 1))p"; }

# kill_server SYSTEM SERVER
kill_server() {
  if [[ $1 == etcd ]]; then kill_member $(($2 + 4)); else kill_process "$(server_pid "$1" "$2")"; fi
}

# launch_server SYSTEM SERVER
launch_server() {
  case $1 in
    etcd) start_member "$DIR/etcd" $(($2 + 4)) existing ;;
    zookeeper | kafka | nats) "launch_$1" "$2" ;;
    *) launch_peer "$1" "$2" ;;
  esac
}

# responds SYSTEM PORT put|get: succeeds if the server completes a put or a linearizable get.
responds() {
  local request=(put probe '')
  { : <>"/dev/tcp/127.0.0.1/$2"; } 2>/dev/null || return 1
  if [[ $1 == zookeeper ]]; then
    [[ -n $(zookeeper_role "$2") ]]
  else
    [[ $3 == put ]] || request=(get probe)
    "$CAIRN_ETCD_BIN/etcdctl" --endpoints="127.0.0.1:$2" --command-timeout="$ATTEMPT_TIMEOUT" "${request[@]}" &>/dev/null
  fi
}

# pause SECONDS: like sleep, but starts no process. Starting sleep fifty times per second would take an eighth of a core
# from the servers.
pause() {
  [[ -n ${silence:-} ]] || exec {silence}<> <(:)
  read -r -t "$1" -u "$silence" || true
}

# await_any SYSTEM put|get SERVER...
await_any() {
  local server port ports=() deadline=$((SECONDS + RECOVERY_SECONDS_MAX))
  for server in "${@:3}"; do
    ports+=("$(client_port_of "$1" "$server")")
  done
  while ((SECONDS < deadline)); do
    for port in "${ports[@]}"; do
      ! responds "$1" "$port" "$2" || return 0
    done
    pause 0.02
  done
  die "$1 has not recovered after $RECOVERY_SECONDS_MAX s: $(tail -n 3 "$DIR/$1"/*.out)"
}

await_all() {
  local server
  for server in 0 1 2; do
    await_any "$1" get "$server"
  done
}

# restart SYSTEM put|get SERVER...: starts the servers, and prints the time until one responds and the CPU time that the
# first server has used by then.
restart() {
  local server since
  since=$(now_ms)
  for server in "${@:3}"; do
    launch_server "$1" "$server"
  done
  await_any "$@"
  say "ms $(($(now_ms) - since))"
  say "cpu $(process_cpu_ms "$(server_pid "$1" "$3")")"
}

# write_before_kill SYSTEM: writes the puts to recover. Cairn takes a snapshot first, so that it does not also replay
# the puts of earlier outages.
write_before_kill() {
  await_all "$1"
  if [[ $1 == zookeeper ]]; then
    zookeeper_load puts $((PUTS_BEFORE_KILL / shrink))
  else
    [[ $1 == etcd ]] || cairn --endpoints="${ENDPOINTS[$1]}" snapshot create
    generate_exactly "$1" $((PUTS_BEFORE_KILL / shrink)) put --clients=8
  fi >/dev/null
  settle "$1"
}

any_follower() {
  if [[ $1 != zookeeper ]]; then
    follower "$1"
  elif [[ $(zookeeper_role "$(client_port_of "$1" 0)") == leader ]]; then
    say 1
  else
    say 0
  fi
}

kill_all() {
  local server
  # Suspend all servers first, so that the survivors cannot elect a new leader between the kills.
  pids "$1" | xargs kill -STOP
  for server in 0 1 2; do
    kill_server "$1" "$server"
  done
}

all_killed() {
  write_before_kill "$1"
  kill_all "$1"
  restart "$1" put 0 1 2
}

follower_killed() {
  local victim
  write_before_kill "$1"
  victim=$(any_follower "$1")
  kill_server "$1" "$victim"
  restart "$1" get "$victim"
}

follower_away() {
  local victim others
  write_before_kill "$1"
  victim=$(any_follower "$1")
  others=$(tr , '\n' <<<"${ENDPOINTS[$1]}" | sed "$((victim + 1))d" | paste -sd ,)
  kill_server "$1" "$victim"
  start_process "$DIR/$1-client/load" "$GENERATOR" put --endpoints="$others" --conns=8 --clients=64 --key-space-size=10000 --val-size=256 \
    --rate="$AWAY_PUTS_PER_SECOND" --total=$((AWAY_PUTS_PER_SECOND * RECOVERY_SECONDS_MAX))
  sleep $((AWAY_SECONDS / shrink))
  restart "$1" get "$victim"
  kill_process "$(<"$DIR/$1-client/load.pid")"
}

# follower_wiped cairn|base: measures the recovery of a wiped follower. etcd is not measured, because an operator would
# have to remove the member and add it again.
follower_wiped() {
  local victim
  victim=$(follower "$1")
  kill_server "$1" "$victim"
  rm -rf "${DIR:?}/$1/n$((victim + 1))"
  restart "$1" get "$victim"
}

follower_wiped_after_puts() {
  write_before_kill "$1"
  follower_wiped "$1"
}

# ---- Large data sets ----

# snapshot_taken cairn|base: prints the duration that the slowest peer reports for a snapshot that follows some writes.
snapshot_taken() {
  generate_exactly "$1" $((PUTS_BEFORE_KILL / shrink)) put --clients=8 >/dev/null
  own_cli "$1" snapshot create -w json | grep -o '"took_micros": *[0-9]*' | awk -F: '$2 > most { most = $2 } END { print "ms", most / 1000 }'
}

# quiesce SYSTEM: waits for background work and pending disk writes to finish.
quiesce() {
  await_all "$1"
  settle "$1"
  sync
}

follower_wiped_at_rest() {
  quiesce "$1"
  follower_wiped "$1"
}

# timed COMMAND...
timed() {
  local since
  since=$(now_ms)
  "$@" >"$DIR/timed.out" 2>&1 || die "$* failed: $(tail -n 5 "$DIR/timed.out")"
  say "ms $(($(now_ms) - since))"
}

copy_and_sync() { cp -r "$1" "$2" && find "$2" -type f -exec sync {} +; }

# plain_copy cairn|base: measures a plain copy of the files that a wiped peer receives.
plain_copy() {
  local snapshots=("$DIR/$1"/n1/snapshots/*/files)
  quiesce "$1"
  timed copy_and_sync "${snapshots[-1]}" "$DIR/copy"
  rm -rf "$DIR/copy"
}

# own_cli cairn|base ARGUMENT...: runs that build's own CLI.
own_cli() { "$(home_of "$1")/scripts/cairn" --endpoints="${ENDPOINTS[$1]}" "${@:2}"; }

backup_saved() {
  rm -rf "$DIR/$1-client/backups"
  quiesce "$1"
  timed own_cli "$1" backup save "$DIR/$1-client/backups" --timeout="${RECOVERY_SECONDS_MAX}s"
}

# backup_restored cairn|base: replaces the cluster with one from the last backup.
backup_restored() {
  local restoring
  kill_all "$1"
  rm -rf "${DIR:?}/$1"/n[123]
  sync
  restoring=$(timed own_cli "$1" backup restore "$DIR/$1-client/backups" --all "$DIR/$1" --initial-cluster="$(initial_cluster "$1")")
  restart "$1" put 0 1 2 >"$DIR/started"
  say "ms $((${restoring#ms } + $(sed -n 's/^ms //p' "$DIR/started")))"
}
