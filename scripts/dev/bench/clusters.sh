# shellcheck shell=bash
# Controls a three-server cluster of each system through the same functions. Sourced after common.sh.
# SYSTEM is cairn, base, etcd, zookeeper, kafka or nats. SERVER is 0, 1 or 2.

# Use the checkout's disk: /tmp may be in memory, where fsync is free.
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
# shellcheck source=ensemble.sh
source "$CAIRN_HOME/scripts/dev/bench/ensemble.sh"

declare -Ar ENDPOINTS=([cairn]="127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379" [base]="$BASE_ENDPOINTS" [etcd]="$ETCD_ENDPOINTS"
  [kafka]="$KAFKA_ENDPOINTS" [nats]="$NATS_ENDPOINTS" [zookeeper]="$ZOOKEEPER_ENDPOINTS")
readonly LOG_LIBRARIES=$DIR/log-lib
# A cluster that uses less than this percentage of a core has finished its compactions and JIT compilation.
readonly IDLE_PERCENT=20
# The maximum time to wait for a cluster to become idle.
settle_seconds=5
# The build that runs as the system "cairn".
own_home=$CAIRN_HOME
# The pids of the processes that start_process has started.
processes=()
# The directory with the certificates of the peers that are started later, or nothing for plaintext.
certificates=

# require_clusters: builds everything in advance, so that starting a server never triggers a build.
require_clusters() {
  [[ ! -e $DIR ]] || die "$DIR exists; if an earlier run was killed, stop its servers and delete it"
  require_etcd
  build_if_needed
  find_java javac
  class_archives
  is_current "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" >&2
}

# endpoint SYSTEM SERVER
endpoint() { cut -d, -f$(($2 + 1)) <<<"${ENDPOINTS[$1]}"; }

# peer_ports SYSTEM: prints the peer ports, one per line. Each is the server's client port plus 1.
peer_ports() { tr , '\n' <<<"${ENDPOINTS[$1]}" | awk -F: '{ print $2 + 1 }'; }

# delay_peers ROUND_TRIP_MS: adds latency between the peers of clusters started later. Clients are not delayed.
delay_peers() {
  local ports
  mapfile -t ports < <(peer_ports cairn && peer_ports base && peer_ports etcd)
  start_delay "$1" "${ports[@]}"
}

# start_process PATH COMMAND...: runs the command in the background, with its output in PATH.out and its pid in
# PATH.pid.
start_process() {
  mkdir -p "${1%/*}"
  "${@:2}" >"$1.out" 2>&1 </dev/null &
  processes+=($!)
  say "$!" >"$1.pid"
}

# kill_process PID: kills a process that start_process has started.
kill_process() {
  local i
  kill -KILL "$1" 2>/dev/null || true
  wait "$1" 2>/dev/null || true
  for i in "${!processes[@]}"; do
    [[ ${processes[i]} != "$1" ]] || unset 'processes[i]'
  done
}

# start_cluster SYSTEM
start_cluster() {
  local host=127.0.0.1
  [[ -z $delay_pid ]] || host=$DELAY_HOST
  "start_$1" "$DIR/$1" "$host"
}

# home_of cairn|base
home_of() { if [[ $1 == base ]]; then say "$BASE_HOME"; else say "$own_home"; fi; }

# client_port_of SYSTEM SERVER: prints the client port. The next two ports are the peer port and the metrics port.
client_port_of() {
  local ports
  IFS=, read -r -a ports <<<"${ENDPOINTS[$1]}"
  say "${ports[$2]#*:}"
}

# initial_cluster cairn|base [ADVERTISED_HOST]
initial_cluster() {
  peer_ports "$1" | awk -v host="http${certificates:+s}://${2:-127.0.0.1}" '{ printf "%sn%d=%s:%d", (NR > 1 ? "," : ""), NR, host, $1 }'
}

# launch_peer cairn|base SERVER [ADVERTISED_HOST]: starts the peer without waiting for it to be ready.
launch_peer() {
  local path=$DIR/$1/n$(($2 + 1)) port own=http${certificates:+s}://127.0.0.1 host=${3:-127.0.0.1} tls=()
  [[ -z $certificates ]] || tls=(--{,peer-}{cert-file="$certificates/peer.pem",key-file="$certificates/peer.key"}
    --{,peer-}trusted-ca-file="$certificates/ca.pem" --client-cert-auth --peer-cert-allowed-cn=cairn-peer)
  port=$(client_port_of "$1" "$2")
  CAIRN_LOG_FILE=$path.log start_process "$path" "$(home_of "$1")/scripts/start-peer.sh" --name="${path##*/}" --data-dir="$path" \
    --listen-client-urls="$own:$port" --advertise-client-urls="$own:$port" --listen-metrics-urls="http://127.0.0.1:$((port + 2))" \
    --listen-peer-urls="$own:$((port + 1))" --initial-advertise-peer-urls="${own%%:*}://$host:$((port + 1))" \
    --initial-cluster="$(initial_cluster "$1" "$host")" "${tls[@]}"
}

# start_peers cairn|base DIR ADVERTISED_HOST
start_peers() {
  local server deadline=$((SECONDS + READY_SECONDS))
  for server in 0 1 2; do
    require_free_port "$(client_port_of "$1" "$server")" "$1"
    launch_peer "$1" "$server" "$3"
  done
  for server in 0 1 2; do
    until http_ok $(($(client_port_of "$1" "$server") + 2)) /readyz; do
      ((SECONDS < deadline)) || die "the peers of $1 are not ready: $(tail -n 3 "$2"/*.out)"
      sleep 0.1
    done
  done
}

start_cairn() { start_peers cairn "$@"; }

start_base() { start_peers base "$@"; }

# pids SYSTEM: prints the servers' pids, one per line, in the order of the endpoints.
pids() { cat "$DIR/$1"/*.pid; }

# drop_clusters: kills all servers and the proxy, and deletes the data.
drop_clusters() {
  local name pid
  for name in "${!etcd_pids[@]}"; do
    kill_member "$name"
  done
  for pid in "${processes[@]}"; do
    kill_process "$pid"
  done
  stop_delay
  rm -rf "${DIR:?}"/{cairn,base,etcd,zookeeper,kafka,nats,SOFAJRaft,Aeron}{,-client,-jobs,-queue}
}

# process_cpu_ms PID...: prints the total CPU time that the processes have used.
process_cpu_ms() {
  local pid
  for pid; do
    sed 's/.*) //' "/proc/$pid/stat" || return
  done | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%d", ticks * 1000 / hz }'
}

# cpu_ms SYSTEM: prints the total CPU time that the system's servers have used.
cpu_ms() {
  # shellcheck disable=SC2046 # one word for each pid
  process_cpu_ms $(pids "$1") || die "a server of $1 has ended; its output: $(tail -n 5 "$DIR/$1"/*.out)"
}

# compiler_ms SYSTEM: prints the part of that time that the threads of JIT compilers have used.
compiler_ms() {
  pids "$1" | while read -r pid; do cat "/proc/$pid"/task/*/stat 2>/dev/null || true; done | sed -n 's/.*(C[12] Compiler.*) //p' \
    | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%d", ticks * 1000 / hz }'
}

# memory_mb SYSTEM: prints the average proportional set size (PSS) of the system's servers.
memory_mb() {
  local pid
  for pid in $(pids "$1"); do
    grep '^Pss:' "/proc/$pid/smaps_rollup"
  done | awk '{ kb += $2 } END { printf "%d", kb / NR / 1024 }'
}

# settle SYSTEM: waits for background work to finish, so that it does not slow the next system's measurement.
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
