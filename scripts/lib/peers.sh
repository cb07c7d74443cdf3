# shellcheck shell=bash
# Lists the local cluster's initial members and starts its peers. Sourced after common.sh.

# shellcheck source=tls.sh
source "$CAIRN_HOME/scripts/lib/tls.sh"

readonly INITIAL_CLUSTER=$CAIRN_DATA/cluster
readonly READY_SECONDS=120
declare -A starting=()

# Prints the names of the initial members, one per line, or nothing if CAIRN_DATA has no cluster.
initial_members() {
  [[ -r $INITIAL_CLUSTER ]] || return 0
  tr ',' '\n' <"$INITIAL_CLUSTER" | sed -n 's/=.*//p'
}

# start_peer NAME FLAG...: the flags select the cluster to bootstrap or join. Returns immediately; see await_process.
start_peer() {
  local name=$1 client peer
  shift
  client=$(local_url "$(client_port "$name")")
  peer=$(local_url "$(peer_port "$name")")
  peer_tls
  rm -f "$CAIRN_DATA/$name.pid"
  CAIRN_PID_FILE=$CAIRN_DATA/$name.pid CAIRN_LOG_FILE=$CAIRN_DATA/$name.log \
    setsid nohup "$CAIRN_HOME/scripts/start-peer.sh" --supervise --name="$name" --data-dir="$CAIRN_DATA/$name" \
    --listen-client-urls="$client" --advertise-client-urls="$client" \
    --listen-peer-urls="$peer" --initial-advertise-peer-urls="$peer" \
    --listen-metrics-urls="http://127.0.0.1:$(http_port "$name")" "${tls_flags[@]}" "$@" >"$CAIRN_DATA/$name.out" 2>&1 </dev/null 8>&- &
  starting[$name]=$!
}

# await_process NAME: waits until a starting peer's pid is recorded.
await_process() {
  local deadline=$((SECONDS + READY_SECONDS))
  until [[ -e $CAIRN_DATA/$1.pid ]]; do
    kill -0 "${starting[$1]}" 2>/dev/null || [[ -e $CAIRN_DATA/$1.pid ]] || fail_start "$1"
    ((SECONDS < deadline)) || fail_start "$1"
    sleep 0.05
  done
}

# Reports a startup failure with the peer's last output.
fail_start() {
  warn "$1 did not start; its last output ($CAIRN_DATA/$1.out, $CAIRN_DATA/$1.log):"
  tail -n 5 "$CAIRN_DATA/$1.out" "$CAIRN_DATA/$1.log" 2>/dev/null | sed 's/^/  /' >&2 || true
  exit 1
}
