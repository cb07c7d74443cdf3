# shellcheck shell=bash
# Runs a three-member etcd cluster on loopback, for comparison.
# Sourced after common.sh. CAIRN_ETCD_BIN must name the directory of the etcd binaries.

readonly ETCD_ENDPOINTS=127.0.0.1:24379,127.0.0.1:25379,127.0.0.1:26379
readonly ETCD_READY_SECONDS=30
declare -A etcd_pids=()
# For TLS on all ports, set these to https and the certificate flags.
etcd_scheme=http
etcd_flags=()
etcd_advertised_host=127.0.0.1

# require_etcd: sets CAIRN_ETCD_BIN, if it is not set, to the current release.
require_etcd() {
  [[ -n ${CAIRN_ETCD_BIN:-} ]] || CAIRN_ETCD_BIN=$("$CAIRN_HOME/scripts/dev/install/etcd.sh")
  [[ -n $CAIRN_ETCD_BIN ]] || die "there is no etcd to compare with: set CAIRN_ETCD_BIN to the directory that has it, or install Go"
}

# require_generator: sets GENERATOR, if it is not set, to etcd's own load generator, at the version in ../test/etcd/go.mod.
require_generator() {
  [[ -z ${GENERATOR:-} ]] || return 0
  GENERATOR=$CAIRN_HOME/target/etcd-benchmark
  CGO_ENABLED=0 go build -C "$CAIRN_HOME/scripts/dev/install/etcd" -trimpath -o "$GENERATOR" go.etcd.io/etcd/v3/tools/benchmark \
    || die "there is no load generator: set GENERATOR to the path of etcd's tools/benchmark, or install Go"
}

# etcdctl ARGUMENT...: runs etcdctl with the endpoints of all members.
etcdctl() { "$CAIRN_ETCD_BIN/etcdctl" --endpoints="$ETCD_ENDPOINTS" "$@"; }

# start_member DIR 4|5|6 new|existing
start_member() {
  local dir=$1 i=$2 host=$etcd_scheme://127.0.0.1 advertised=$etcd_scheme://$etcd_advertised_host
  local client=$host:2${i}379
  mkdir -p "$dir"
  "$CAIRN_ETCD_BIN/etcd" --name "e$i" --data-dir "$dir/e$i" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$host:2${i}380" --initial-advertise-peer-urls "$advertised:2${i}380" \
    --initial-cluster "e4=$advertised:24380,e5=$advertised:25380,e6=$advertised:26380" "${etcd_flags[@]}" \
    --initial-cluster-state "$3" --quota-backend-bytes 8589934592 --log-level error >>"$dir/e$i.out" 2>&1 &
  etcd_pids[$i]=$!
  say "$!" >"$dir/e$i.pid"
}

# kill_member 4|5|6: kills it without a clean shutdown.
kill_member() {
  kill -KILL "${etcd_pids[$1]}" 2>/dev/null || true
  wait "${etcd_pids[$1]}" 2>/dev/null || true
  unset "etcd_pids[$1]"
}

# start_etcd DIR [ADVERTISED_HOST]
start_etcd() {
  local dir=$1 i
  etcd_advertised_host=${2:-127.0.0.1}
  for i in 4 5 6; do
    start_member "$dir" "$i" new
  done
  local deadline=$((SECONDS + ETCD_READY_SECONDS))
  until etcdctl endpoint health >/dev/null 2>&1; do
    ((SECONDS < deadline)) || die "etcd is not healthy after $ETCD_READY_SECONDS s; see $dir"
    sleep 0.5
  done
}

stop_etcd() {
  local pid
  for pid in "${etcd_pids[@]}"; do
    kill -TERM "$pid" 2>/dev/null || true
  done
  for pid in "${etcd_pids[@]}"; do
    wait "$pid" 2>/dev/null || true
  done
  declare -gA etcd_pids=()
}
