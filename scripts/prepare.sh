#!/usr/bin/env bash
# Speeds up peer startup, once per build and Java version; start-cluster.sh runs it automatically: prepare.sh
# Runs a cluster of two for a few seconds, in a temporary directory and under load, and keeps the JVM's archive of the classes that
# one of them loaded (from Java 25 on with what it learned about its methods). A start then takes less than half of the CPU time.
# dev/image.sh calls it with --image ROOT: the same for the image whose root file system is ROOT.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"

readonly READY_SECONDS=120
# The JVM writes the archive as it exits, which takes long on a slow machine.
readonly STOP_SECONDS=180
readonly LOAD=(--clients=16 --warmup=0s --val-size=256 --key-space=1000)
# Enough for the JVM to record that it should compile their code.
readonly APPENDS=150
# Two, because peer-to-peer calls are part of every start. The first one writes the archive.
readonly NAMES=(recorded partner)
# Below the ephemeral ports, above the well-known ones.
readonly FIRST_PORT=20000 LAST_PORT=30000

dir=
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
  [[ -z $dir ]] || rm -rf "$dir"
}

free_port() {
  local port
  while true; do
    port=$((FIRST_PORT + RANDOM % (LAST_PORT - FIRST_PORT)))
    [[ -n $(listening_inodes "$port") ]] || break
  done
  say "$port"
}

# start_peers: without the caller's settings, except for the JVM flags, which must match those of later starts.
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
    ((i > 0)) || save=$dir/archive
    env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" ${CAIRN_GC:+CAIRN_GC="$CAIRN_GC"} CAIRN_JAVA_OPTS="${CAIRN_JAVA_OPTS:-}" \
      CAIRN_SAVE_CLASSES="$save" CAIRN_LOG_FILE="$dir/$name.log" \
      "$peer" --name="$name" --data-dir="$dir/$name" \
      --initial-cluster="$(IFS=, && printf '%s' "${cluster[*]}")" --listen-client-urls="$url:${clients[i]}" \
      --listen-peer-urls="$url:${peers[i]}" --listen-metrics-urls="$url:${https[i]}" >"$dir/$name.out" 2>&1 </dev/null &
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

await_exit() {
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
  local leader successor
  leader=$("$@" leader) || return 1
  for successor in "${NAMES[@]}"; do
    [[ $successor == "$leader" ]] || "$@" leader transfer "$successor" >/dev/null || return 1
  done
}

# load KIND SECONDS: only to load classes. On a busy machine no request may complete in that time, which is not an error.
load() {
  "${client[@]}" --endpoints="http://127.0.0.1:${clients[0]},http://127.0.0.1:${clients[1]}" bench "$1" --duration="$2s" "${LOAD[@]}" &>/dev/null || true
}

# use_logs CAIRN...: appends and reads, a few dozen times each.
use_logs() {
  local i follower
  "$@" log read prepare --follow --limit="$APPENDS" &>/dev/null &
  follower=$!
  for ((i = 0; i < APPENDS; i++)); do
    say "$i"
    sleep 0.01
  done | "$@" log append prepare &>/dev/null
  kill "$follower" 2>/dev/null
}

run() {
  start_peers
  await_ready || return 1
  local cairn=("${client[@]}" --endpoints="http://127.0.0.1:${clients[0]}")
  load mixed 2
  load watch 1
  # The archive is for followers and leaders; one of a follower alone is better than none.
  change_leader "${cairn[@]}" || true
  load mixed 2
  load txn 1
  load renew 1
  use_logs "${cairn[@]}" || true
  "${cairn[@]}" snapshot create >/dev/null
  kill -TERM "${pids[0]}"
  await_exit || return 1
  [[ -s $dir/archive ]] || return 1
  # A running peer keeps the old file open.
  mv "$dir/archive" "$PEER_ARCHIVE"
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
dir=$(mktemp -d "${PEER_ARCHIVE%/*}/prepare.XXXXXX")
# The caller's certificates and login are for another cluster.
client=(env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_DATA="$dir" "$cli")
say "creating the class archive for Java $JAVA_MAJOR (once per build, about half a minute) ..."
run || die "could not create the class archive, so peers will start more slowly: $(tail -n 3 "$dir/${NAMES[0]}.out" | cut -c 1-200)"
