# shellcheck shell=bash
# Three servers of each system, handled alike. SYSTEM is cairn, base, etcd, kafka or nats, and SERVER is 0, 1 or 2. Sourced after common.sh.

# On the disk of the checkout, not in /tmp, which may be memory, where an fsync costs nothing.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn

# shellcheck source=../../lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"
# shellcheck source=../../lib/peers.sh
source "$CAIRN_HOME/scripts/lib/peers.sh"
# shellcheck source=etcd.sh
source "$CAIRN_HOME/scripts/dev/bench/etcd.sh"
# shellcheck source=delay.sh
source "$CAIRN_HOME/scripts/dev/bench/delay.sh"
# shellcheck source=base.sh
source "$CAIRN_HOME/scripts/dev/bench/base.sh"
# shellcheck source=kafka.sh
source "$CAIRN_HOME/scripts/dev/bench/kafka.sh"
# shellcheck source=nats.sh
source "$CAIRN_HOME/scripts/dev/bench/nats.sh"

declare -Ar ENDPOINTS=([cairn]="127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379" [base]="$BASE_ENDPOINTS" [etcd]="$ETCD_ENDPOINTS"
  [kafka]="$KAFKA_ENDPOINTS" [nats]="$NATS_ENDPOINTS")
readonly LOG_LIBRARIES=$DIR/log-lib
# Three servers that need less than this share of a core have finished their compactions and compilations.
readonly IDLE_PERCENT=20
# The longest wait for that.
settle_seconds=5
# The pids of what start_process has started.
processes=()

# require_clusters: builds what is missing, so that no start has to.
require_clusters() {
  [[ ! -e $DIR ]] || die "$DIR exists; if an earlier run was killed, stop its servers and delete it"
  require_etcd
  build_if_needed
  find_java javac
  peer_archive
  is_current "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" >&2
}

# endpoint SYSTEM SERVER
endpoint() { cut -d, -f$(($2 + 1)) <<<"${ENDPOINTS[$1]}"; }

# peer_ports SYSTEM: one a line. Each follows the server's client port.
peer_ports() { tr , '\n' <<<"${ENDPOINTS[$1]}" | awk -F: '{ print $2 + 1 }'; }

# delay_peers ROUND_TRIP_MS: for the clusters that start from now on. Clients are not delayed.
delay_peers() {
  local ports
  mapfile -t ports < <(peer_ports cairn && peer_ports base && peer_ports etcd)
  start_delay "$1" "${ports[@]}"
}

# start_process PATH COMMAND...: keeps its output in PATH.out and its pid in PATH.pid.
start_process() {
  mkdir -p "${1%/*}"
  "${@:2}" >"$1.out" 2>&1 </dev/null &
  processes+=($!)
  say "$!" >"$1.pid"
}

# start_cluster SYSTEM
start_cluster() {
  local host=127.0.0.1
  [[ -z $delay_pid ]] || host=$DELAY_HOST
  "start_$1" "$DIR/$1" "$host"
}

# start_cairn DIR ADVERTISED_HOST
start_cairn() {
  local name deadline=$((SECONDS + READY_SECONDS))
  mkdir -p "$1"
  for name in n1 n2 n3; do
    require_free_port "$(client_port "$name")" "$name"
    start_peer "$name" --initial-advertise-peer-urls="http://$2:$(peer_port "$name")" \
      --initial-cluster="n1=http://$2:$(peer_port n1),n2=http://$2:$(peer_port n2),n3=http://$2:$(peer_port n3)"
  done
  for name in n1 n2 n3; do
    await_process "$name"
    until http_ok "$(http_port "$name")" /readyz; do
      { ((SECONDS < deadline)) && peer_pid "$name" >/dev/null; } || fail_start "$name"
      sleep 0.1
    done
  done
}

# pids SYSTEM: one a line, in the order of the endpoints.
pids() { cat "$DIR/$1"/*.pid; }

# drop_clusters: kills all servers and the proxy, and deletes the data.
drop_clusters() {
  local name pid
  for name in "${!starting[@]}"; do
    ! pid=$(peer_pid "$name") || kill -KILL "$pid" || true
    wait "${starting[$name]}" 2>/dev/null || true
  done
  starting=()
  for name in "${!etcd_pids[@]}"; do
    kill_member "$name"
  done
  for pid in "${processes[@]}"; do
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  processes=()
  stop_delay
  rm -rf "${DIR:?}"/{cairn,base,etcd,kafka,nats,SOFAJRaft,Aeron}{,-client}
}

# cpu_ms SYSTEM: CPU time of its servers so far.
cpu_ms() {
  local pid
  for pid in $(pids "$1"); do
    sed 's/.*) //' "/proc/$pid/stat" || die "a server of $1 has ended; its output: $(tail -n 5 "$DIR/$1"/*.out)"
  done | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%d", ticks * 1000 / hz }'
}

# memory_mb SYSTEM: of one of its servers, on average; pages that several share count in part.
memory_mb() {
  local pid
  for pid in $(pids "$1"); do
    grep '^Pss:' "/proc/$pid/smaps_rollup"
  done | awk '{ kb += $2 } END { printf "%d", kb / NR / 1024 }'
}

# settle SYSTEM: waits for the work that a load left behind, so that it does not slow the other system's turn.
settle() {
  local before now deadline=$((SECONDS + settle_seconds))
  now=$(cpu_ms "$1")
  while ((SECONDS < deadline)); do
    before=$now
    sleep 0.2
    now=$(cpu_ms "$1")
    (((now - before) * 100 / 200 > IDLE_PERCENT)) || break
  done
}
