#!/usr/bin/env bash
# Makes the starts of peers quick, once for each build and each Java; start-cluster.sh does it by itself: prepare.sh
# Runs a cluster of two for some seconds, in a temporary directory and under load, and keeps the JVM's archive of the classes that
# one of them loaded (from Java 25 on with what it learned about its methods). A start then takes less than half of the CPU time.
# dev/image.sh calls it with --image ROOT: the same for the image whose root file system lies there.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"

readonly READY_SECONDS=120
# Writing the archive is the end of the run, and takes a slow machine its time.
readonly STOP_SECONDS=180
readonly LOAD=(--clients=16 --warmup=0s --val-size=256 --key-space=1000)
# Two, because what peers say to each other is part of every start. The first one leaves the archive.
readonly NAMES=(recorded partner)
# Below the ports that systems give to clients, above those that services are known by.
readonly FIRST_PORT=20000 LAST_PORT=30000

folder=
pids=()
# Ports, in the order of NAMES.
clients=()
https=()

clean_up() {
  local pid
  for pid in "${pids[@]}"; do
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  [[ -z $folder ]] || rm -rf "$folder"
}

free_port() {
  local port
  while true; do
    port=$((FIRST_PORT + RANDOM % (LAST_PORT - FIRST_PORT)))
    [[ -n $(listening_inodes "$port") ]] || break
  done
  say "$port"
}

# start_peers: with nothing of the caller's settings, since the peers are nobody's. What shapes the JVM must be as it will be later.
start_peers() {
  local url=http://127.0.0.1 i name peers=() cluster=() save
  for name in "${NAMES[@]}"; do
    clients+=("$(free_port)")
    peers+=("$(free_port)")
    https+=("$(free_port)")
    cluster+=("$name=$url:${peers[-1]}")
  done
  for i in "${!NAMES[@]}"; do
    name=${NAMES[i]}
    save=
    ((i > 0)) || save=$folder/archive
    env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" ${CAIRN_GC:+CAIRN_GC="$CAIRN_GC"} CAIRN_JAVA_OPTS="${CAIRN_JAVA_OPTS:-}" \
      CAIRN_SAVE_CLASSES="$save" CAIRN_LOG_FILE="$folder/$name.log" \
      "$peer" --name="$name" --data-dir="$folder/$name" \
      --initial-cluster="$(IFS=, && printf '%s' "${cluster[*]}")" --listen-client-urls="$url:${clients[i]}" \
      --listen-peer-urls="$url:${peers[i]}" --listen-metrics-urls="$url:${https[i]}" >"$folder/$name.out" 2>&1 </dev/null &
    pids+=($!)
  done
}

await_ready() {
  local deadline=$((SECONDS + READY_SECONDS)) i
  for i in "${!NAMES[@]}"; do
    until http_ok "${https[i]}" /readyz; do
      kill -0 "${pids[i]}" 2>/dev/null || return 1
      ((SECONDS < deadline)) || return 1
      sleep 0.1
    done
  done
}

await_end() {
  local deadline=$((SECONDS + STOP_SECONDS))
  while kill -0 "${pids[0]}" 2>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 0.1
  done
  wait "${pids[0]}" || true
  unset 'pids[0]'
}

# change_leader CAIRN...: the other of the two leads when it returns.
change_leader() {
  local leader heir
  leader=$("$@" leader) || return 1
  for heir in "${NAMES[@]}"; do
    [[ $heir == "$leader" ]] || "$@" leader transfer "$heir" >/dev/null || return 1
  done
}

# load KIND SECONDS
load() {
  "$cli" --endpoints="http://127.0.0.1:${clients[0]},http://127.0.0.1:${clients[1]}" bench "$1" --duration="$2s" "${LOAD[@]}" >/dev/null
}

run() {
  start_peers
  await_ready || return 1
  local cairn=("$cli" --endpoints="http://127.0.0.1:${clients[0]}")
  load mixed 2
  load watch 1
  # The archive is for followers and leaders; one of a follower alone is better than none.
  change_leader "${cairn[@]}" || true
  load mixed 2
  load txn 1
  load renew 1
  "${cairn[@]}" snapshot create >/dev/null
  kill -TERM "${pids[0]}"
  await_end || return 1
  [[ -s $folder/archive ]] || return 1
  # Whoever runs with the old one keeps it.
  mv "$folder/archive" "$PEER_ARCHIVE"
}

image=
peer=$CAIRN_HOME/scripts/start-peer.sh
cli=$CAIRN_HOME/scripts/cairn
case ${1:-} in
  '') ;;
  --image) image=${2:?} ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: prepare.sh" 2 ;;
esac
require_build
find_java java
peer_archive
if [[ -n $image ]]; then
  peer=$image/usr/bin/cairn-peer
  cli=$image/usr/bin/cairn
  PEER_ARCHIVE=$image/usr/share/cairn/peer.archive
fi
trap clean_up EXIT
# Beside the archive: moving it must not copy it.
folder=$(mktemp -d "${PEER_ARCHIVE%/*}/prepare.XXXXXX")
say "preparing quick starts with Java $JAVA_MAJOR (once for each build, some seconds) ..."
run || die "preparing did not work, starts just take longer: $(tail -n 3 "$folder/${NAMES[0]}.out" | cut -c 1-200)"
