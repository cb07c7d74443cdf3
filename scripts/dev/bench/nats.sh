# shellcheck shell=bash
# Runs three NATS servers on loopback, for comparison. JetStream is configured to sync before it acknowledges.
# Sourced after common.sh. DIR must be set.

readonly NATS_VERSION=v2.15.3
# shellcheck disable=SC2034 # for clusters.sh
readonly NATS_ENDPOINTS=127.0.0.1:24222,127.0.0.1:25222,127.0.0.1:26222
readonly NATS_READY_SECONDS=30

# require_nats: sets NATS_BIN, if it is not set, to a directory with nats-server.
require_nats() {
  [[ -z ${NATS_BIN:-} ]] || return 0
  NATS_BIN=$CAIRN_HOME/target/nats-$NATS_VERSION
  [[ -x $NATS_BIN/nats-server ]] || GOBIN=$NATS_BIN CGO_ENABLED=0 go install "github.com/nats-io/nats-server/v2@$NATS_VERSION" \
    || die "there is no NATS to compare with: set NATS_BIN to the directory that has nats-server, or install Go"
}

# launch_nats 0|1|2
launch_nats() {
  local path=$DIR/nats/s$(($1 + 4))
  start_process "$path" "$NATS_BIN/nats-server" --config "$path.conf"
}

# start_nats DIR
start_nats() {
  local dir=$1 i
  require_nats
  mkdir -p "$dir"
  for i in 4 5 6; do
    cat >"$dir/s$i.conf" <<EOF
server_name: s$i
listen: 127.0.0.1:2${i}222
jetstream { store_dir: "$dir/s$i", sync_interval: always }
cluster {
  name: bench
  listen: 127.0.0.1:2${i}223
  routes: [nats://127.0.0.1:24223, nats://127.0.0.1:25223, nats://127.0.0.1:26223]
}
EOF
    launch_nats $((i - 4))
  done
  local deadline=$((SECONDS + NATS_READY_SECONDS))
  until (($(cat "$dir"/s?.out | grep -c 'JetStream cluster.* metadata leader') >= 3)); do
    ((SECONDS < deadline)) || die "NATS has no leader after $NATS_READY_SECONDS s: $(tail -n 3 "$dir"/s?.out)"
    sleep 0.5
  done
}
