# shellcheck shell=bash
# Defines the loads that bench.sh runs against Cairn and etcd. Sourced after turns.sh, which explains what a load is.
# During a measurement, set -e is off, so a load must return its failure explicitly.
# shellcheck disable=SC2154 # seconds, warm_seconds and shrink are set in turns.sh

# The timeout of one measurement. The longest, which writes a million keys, takes less than a minute.
readonly TURN_SECONDS_MAX=180
# A Java client starts a new JVM for each measurement, so it needs its own warm-up.
readonly CLIENT_WARMUP_SECONDS=2
# The number of keys that drain does not delete.
readonly LIVE_KEYS=10

now_ms() { say $((${EPOCHREALTIME/./} / 1000)); }

# control SYSTEM ARGUMENT...: runs etcdctl against the system.
control() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="${ENDPOINTS[$1]}" --command-timeout="${TURN_SECONDS_MAX}s" "${@:2}"; }

# call ENDPOINT PATH JSON: calls the JSON API, which is cheap enough to poll.
call() { curl --silent --fail --noproxy '*' --max-time 10 --data "$3" "http://$1/v3/$2"; }

# ---- etcd's load generator ----

# count_for SYSTEM LEAST: prints the number of requests that last for a measurement at the system's last rate in this row,
# but at least LEAST. It is for the loads that take a count instead of a duration.
count_for() {
  numbers "$words" "$1" rate 0 \
    | awk -v least=$(($2 / shrink > 10 ? $2 / shrink : 10)) -v seconds="$seconds" '{ n = $1 * seconds } END { printf "%d", (n > least ? n : least) }'
}

# generate SYSTEM LEAST ARGUMENT...: runs the generator with at least LEAST requests.
generate() { generate_exactly "$1" "$(count_for "$1" "$2")" "${@:3}"; }

# generate_exactly SYSTEM TOTAL WORKLOAD ARGUMENT...: sends TOTAL requests. Every connection uses the three servers
# round-robin.
generate_exactly() {
  local defaults=(--conns=8)
  [[ $3 != put ]] || defaults+=(--key-space-size=10000 --val-size=256)
  say "requests $2"
  timeout --foreground "$TURN_SECONDS_MAX" "$GENERATOR" "$3" --endpoints="${ENDPOINTS[$1]}" --total="$2" --precise "${defaults[@]}" "${@:4}" 2>/dev/null \
    | awk '
      $1 == "Requests/sec:" { print "rate", rate = $2 }
      $1 == "50%" { print "p50", $3 * 1000 }
      $1 == "99%" { print "p99", $3 * 1000 }
      $1 ~ /^\[[0-9]+\]$/ {
        print > "/dev/stderr"
        errors += count = substr($1, 2) + 0
        if (tolower($0) ~ /timed out|timeout|deadline/) timeouts += count
      }
      END { print "errors", errors + 0; print "timeouts", timeouts + 0; exit !rate }'
}

# ---- Cairn's clients ----

cairn() { timeout --foreground "$TURN_SECONDS_MAX" "$CAIRN_HOME/scripts/cairn" "$@"; }

# from_json: turns a report of `cairn bench` into figures. The request count includes the client's warm-up, because the
# servers' CPU time does too.
from_json() {
  tr ',{}' '\n' | awk -F: -v seconds="$seconds" -v warmup="$CLIENT_WARMUP_SECONDS" '
    /"requests"/ { print "rate", rate = $2 / seconds; print "requests", rate * (seconds + warmup) }
    /"p50_micros"/ { print "p50", $2 / 1000 }
    /"p99_micros"/ { print "p99", $2 / 1000 }
    /"errors"/ { print "errors", $2 + 0 }
    END { exit !rate }'
}

# cairn_bench SYSTEM ARGUMENT...
cairn_bench() {
  cairn --endpoints="${ENDPOINTS[$1]}" bench "${@:2}" --warmup="${CLIENT_WARMUP_SECONDS}s" --duration="${seconds}s" -w json | from_json
}

# own_client SYSTEM put|get|local CLIENTS: runs the workload with `cairn bench`, or with ZooKeeper's own client.
own_client() {
  if [[ $1 == zookeeper ]]; then
    zookeeper_load "$2" "$3" "$CLIENT_WARMUP_SECONDS" "$seconds"
  elif [[ $2 == local ]]; then
    cairn_bench "$1" get --consistency=s --clients="$3"
  else
    cairn_bench "$1" "$2" --clients="$3"
  fi
}

# warm ARGUMENT...: warms up each system for the same duration with `cairn bench`.
warm() { each warm_one "$@"; }

warm_one() { cairn --endpoints="${ENDPOINTS[$1]}" bench "${@:2}" --warmup="${CLIENT_WARMUP_SECONDS}s" --duration="${warm_seconds}s"; }

# ---- Keys ----

# fill SYSTEM PREFIX KEYS: writes that many keys, with values of 256 random bytes.
fill() {
  local report
  report=$(cairn --endpoints="${ENDPOINTS[$1]}" --command-timeout=60s bench fill --clients=24 --key-prefix="$2" --key-space="$3" -w json) || return
  printf '%s\n' "ms $(field took_ms <<<"$report")" "requests $3" "errors $(field failed_tries <<<"$report")"
}

# drain SYSTEM PREFIX KEYS: writes and deletes that many keys, like a queue whose jobs have been processed.
drain() {
  local deleted
  fill "$1" "$2" $(($3 + LIVE_KEYS))
  deleted=$(control "$1" del --range "$2" "$2$(printf '%08d' "$3")")
  ((deleted == $3)) || die "$1 deleted $deleted keys, not $3"
}

# revision ENDPOINT: prints the revision that the server has applied.
revision() { call "$1" kv/range '{"key": "AA==", "serializable": true}' | field revision; }

# compact SYSTEM: compacts the entire history.
compact() { control "$1" compact --physical "$(control "$1" get none -w json | field revision)"; }

# ---- Servers ----

# follower SYSTEM: prints the SERVER index of a follower.
follower() {
  local status
  status=$(call "$(endpoint "$1" 0)" maintenance/status '{}') || return
  if [[ $(field leader <<<"$status") == "$(field member_id <<<"$status")" ]]; then say 1; else say 0; fi
}

# catch_up SYSTEM BYTES: suspends a follower, writes through the other servers, and resumes it. Measures the time until
# it has applied all writes.
catch_up() {
  local behind pid wanted since deadline=$((SECONDS + TURN_SECONDS_MAX))
  behind=$(follower "$1") || return
  pid=$(pids "$1" | sed -n "$((behind + 1))p")
  behind=$(endpoint "$1" "$behind")
  kill -STOP "$pid"
  wanted=$(write_without "$1" "$behind" $(($2 / shrink)))
  since=$(now_ms)
  kill -CONT "$pid"
  [[ -n $wanted ]] || return
  until [[ $(revision "$behind") -ge $wanted ]]; do
    ((SECONDS < deadline)) || return
    sleep 0.02
  done
  say "ms $(($(now_ms) - since))"
}

# write_without SYSTEM ENDPOINT BYTES: prints the revision after the writes.
write_without() {
  local others port server value_bytes=65536
  others=$(tr , '\n' <<<"${ENDPOINTS[$1]}" | grep -vxF "$2" | paste -sd ,)
  # Cut the peer connections. Otherwise the proxy would buffer the writes for the suspended server, which would receive
  # them without latency.
  for port in $(peer_ports "$1"); do
    cut_connections "$port" || return
  done
  for server in ${others/,/ }; do
    await_write "$server" || return
  done
  timeout --foreground "$TURN_SECONDS_MAX" "$GENERATOR" put --endpoints="$others" --clients=64 --key-space-size=10000 \
    --val-size="$value_bytes" --total=$(($3 / value_bytes)) >"$DIR/behind.out" 2>/dev/null || return
  ! grep -A 5 'Error distribution' "$DIR/behind.out" >&2 || return
  "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$others" get none -w json | field revision
}

# await_write ENDPOINT: retries a put until it succeeds. etcd drops a write that it forwards on a connection that was
# just closed.
await_write() {
  local deadline=$((SECONDS + TURN_SECONDS_MAX))
  until "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$1" --command-timeout=500ms put probe '' >/dev/null 2>&1; do
    ((SECONDS < deadline)) || return
  done
}

megabytes() { du -sb "$1" | awk '{ print "mb", $1 / 1e6 }'; }

# store_size SYSTEM: prints the size of the keys and their history, excluding the Raft log.
store_size() {
  if [[ $1 == etcd ]]; then
    megabytes "$DIR/etcd/e4/member/snap/db"
  else
    cairn --endpoints="$(endpoint "$1" 0)" snapshot create --timeout="${TURN_SECONDS_MAX}s" >/dev/null || return
    # Older builds, which --with can add, call the directory "checkpoints".
    megabytes "$(find "$DIR/$1"/n1/{checkpoints,snapshots} -mindepth 1 -maxdepth 1 -type d 2>/dev/null | sort | tail -n 1)"
  fi
}

# directory_size SYSTEM: prints the size of one server's data directory. Hard links count once.
directory_size() { if [[ $1 == etcd ]]; then megabytes "$DIR/etcd/e4"; else megabytes "$DIR/$1/n1"; fi; }

memory() { say "mb $(memory_mb "$1")"; }

# threads SYSTEM: prints the highest thread count among the servers.
threads() { pids "$1" | while read -r pid; do sed -n 's/^Threads:\s*/threads /p' "/proc/$pid/status"; done | sort -k 2 -n | tail -n 1; }

# archive_cli cairn|base: creates the CLI's class archive for the base build. Version 1.0.0 creates it in
# start-cluster.sh, which the benchmark does not run.
archive_cli() {
  [[ $1 == base ]] || return 0
  compgen -G "$BASE_HOME/ratis-app/target/cairn/cairn-cli-$JAVA_MAJOR.*" || CAIRN_SAVE_CLASSES=yes own_cli base status -w table
}

# cli_call cairn|base
cli_call() { timed own_cli "$1" log append bench0 record; }

idle() {
  local before
  before=$(cpu_ms "$1")
  sleep "$warm_seconds"
  say "ms $((($(cpu_ms "$1") - before) / warm_seconds))"
}
