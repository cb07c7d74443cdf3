#!/usr/bin/env bash
# Usage: prepare.sh
#
# Creates the class archives that speed up the startup of peers and of the command line. Run it once per build and Java
# version. start-cluster.sh runs it automatically.
#
# The script runs a temporary cluster with TLS and a state machine. It kills and restarts one peer, which then replays
# its Raft log, installs a snapshot and serves requests. The archive contains the classes that this peer loaded and, on
# Java 25 and later, the list of methods that it compiled. With the archive, startup takes less than half of the CPU time.
#
# dev/image.sh passes --image ROOT to create the archive of the image whose root file system is ROOT.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"

readonly READY_SECONDS=120
# The JVM writes the archive as it exits, which takes long on a slow machine.
readonly STOP_SECONDS=180
readonly LOAD=(--clients=16 --warmup=0s --val-size=256 --key-space=1000)
# This many appends make the JVM record the append path as code to compile.
readonly APPENDS=150
# The first peer writes the archive. The other two form a majority while it is down.
readonly NAMES=(recorded second third)
# The index in pids of the command that writes the command line's archive.
readonly CLI_INDEX=3
# This range is below the ephemeral ports, so no outgoing connection takes one of its ports.
readonly FIRST_PORT=20000 LAST_PORT=30000

dir=
pids=()
# Ports, in the order of NAMES.
clients=()
secure_clients=()
peers=()
https=()
# The flags that all peers get.
shared=()

clean_up() {
  local pid
  for pid in "${pids[@]}"; do
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  [[ -z $dir ]] || rm -rf "$dir"
}

# Prints a port that is neither in use nor chosen yet.
free_port() {
  local port chosen=" ${clients[*]} ${secure_clients[*]} ${peers[*]} ${https[*]} "
  while true; do
    port=$((FIRST_PORT + RANDOM % (LAST_PORT - FIRST_PORT)))
    [[ $chosen == *" $port "* || -n $(listening_inodes "$port") ]] || break
  done
  say "$port"
}

choose_ports() {
  local name cluster=()
  for name in "${NAMES[@]}"; do
    clients+=("$(free_port)")
    secure_clients+=("$(free_port)")
    peers+=("$(free_port)")
    https+=("$(free_port)")
    cluster+=("$name=https://127.0.0.1:${peers[-1]}")
  done
  shared+=(--initial-cluster="$(IFS=, && printf '%s' "${cluster[*]}")")
}

make_certificate() {
  "${client[@]}" cert ca --dir="$dir" && "${client[@]}" cert peer --dir="$dir" --hosts=127.0.0.1 || return 1
  shared+=(--{,peer-}cert-file="$dir/peer.pem" --{,peer-}key-file="$dir/peer.key" --peer-trusted-ca-file="$dir/ca.pem")
}

# make_state_machine: builds a jar if a JDK is available. If the peer compiled the source itself, its archive would
# include the compiler's classes.
make_state_machine() {
  [[ -x $JAVA_HOME/bin/javac && -r $CAIRN_HOME/conf/examples/Bank.java ]] || return 0
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$CAIRN_DIST/lib/*" -d "$dir/bank" "$CAIRN_HOME/conf/examples/Bank.java" \
    && "$JAVA_HOME/bin/jar" cf "$dir/bank.jar" -C "$dir/bank" . \
    && shared+=(--state-machine="$dir/bank.jar")
}

# start_peer INDEX VARIABLE=VALUE...: starts a peer without the caller's settings.
start_peer() {
  local i=$1 name=${NAMES[$1]}
  env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_LOG_FILE="$dir/$name.log" "${@:2}" \
    "$peer" --name="$name" --data-dir="$dir/$name" "${shared[@]}" \
    --listen-client-urls="http://127.0.0.1:${clients[i]},https://127.0.0.1:${secure_clients[i]}" \
    --listen-peer-urls="https://127.0.0.1:${peers[i]}" --listen-metrics-urls="http://127.0.0.1:${https[i]}" >"$dir/$name.out" 2>&1 </dev/null &
  pids[i]=$!
}

# start_unrecorded INDEX: starts a peer that writes no archive. It is too short-lived for the optimizing compiler.
start_unrecorded() { start_peer "$1" CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1; }

# start_recorded: starts the peer that writes the archive. It gets the caller's JVM flags, as later peers will.
start_recorded() { start_peer 0 ${CAIRN_GC:+CAIRN_GC="$CAIRN_GC"} CAIRN_JAVA_OPTS="${CAIRN_JAVA_OPTS:-}" CAIRN_SAVE_CLASSES="$dir/archive"; }

kill_first() {
  kill -KILL "${pids[0]}"
  wait "${pids[0]}" 2>/dev/null || true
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

# await_exit INDEX
await_exit() {
  local deadline=$((SECONDS + STOP_SECONDS))
  while kill -0 "${pids[$1]}" 2>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 0.1
  done
  wait "${pids[$1]}" || true
  unset "pids[$1]"
}

# load KIND SECONDS: sends requests so that the peers load classes. It is not an error if none completes on a busy host.
load() {
  "${client[@]}" --endpoints="http://127.0.0.1:${clients[0]},http://127.0.0.1:${clients[1]}" bench "$1" --duration="$2s" "${LOAD[@]}" &>/dev/null || true
}

# use_logs CAIRN...: appends records while a subscriber reads them.
use_logs() {
  local i subscriber
  "$@" log read prepare --follow --limit="$APPENDS" &>/dev/null &
  subscriber=$!
  for ((i = 0; i < APPENDS; i++)); do
    say "$i"
    sleep 0.01
  done | "$@" log append prepare &>/dev/null
  kill "$subscriber" 2>/dev/null
}

# start_recorded_cli: creates the command line's archive by saving a backup, which loads nearly all classes that other
# commands need. The image has no archive for the command line.
start_recorded_cli() {
  [[ -z $image ]] || return 0
  env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_DATA="$dir" CAIRN_SAVE_CLASSES="$dir/cli-archive" \
    "$cli" --endpoints="http://127.0.0.1:${clients[1]}" backup save "$dir/backups" &>/dev/null </dev/null &
  pids[CLI_INDEX]=$!
}

# keep_cli_archive: installs the command line's archive, which also speeds up the rest of this script.
keep_cli_archive() {
  [[ -z $image ]] || return 0
  await_exit "$CLI_INDEX" && [[ -s $dir/cli-archive ]] && mv "$dir/cli-archive" "$CLI_ARCHIVE"
}

# recover: leaves the first peer with a Raft log to replay, and so far behind that it needs a snapshot.
recover() {
  local i others=("${client[@]}" --endpoints="http://127.0.0.1:${clients[1]}")
  for i in "${!NAMES[@]}"; do
    start_unrecorded "$i"
  done
  await_ready || return 1
  kill_first
  start_recorded_cli
  "${others[@]}" snapshot create "${NAMES[@]:1}" &>/dev/null || true
  start_recorded
  keep_cli_archive || true
  await_ready
}

# serve: sends requests to the recorded peer, first as a follower and then as the leader. Failures are ignored, because
# an incomplete archive is better than none.
serve() {
  local cairn=("${client[@]}" --endpoints="http://127.0.0.1:${clients[0]}")
  load mixed 2
  load watch 1
  "${cairn[@]}" leader transfer "${NAMES[0]}" &>/dev/null || true
  load mixed 2
  load txn 1
  load range 1
  load renew 1
  use_logs "${cairn[@]}" || true
  "${client[@]}" --endpoints="https://127.0.0.1:${secure_clients[0]}" --cacert="$dir/ca.pem" \
    submit '{"Deposit": {"account": "prepare", "amount": 1}}' &>/dev/null || true
  "${cairn[@]}" snapshot create "${NAMES[0]}" &>/dev/null || true
}

run() {
  choose_ports
  { make_certificate && make_state_machine; } &>"$dir/${NAMES[0]}.out" || return 1
  recover || return 1
  serve
  kill -TERM "${pids[0]}"
  await_exit 0 || return 1
  [[ -s $dir/archive ]] || return 1
  # Replacing the archive is safe, because a running peer keeps the old file open.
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
class_archives
if [[ -n $image ]]; then
  peer=$image/usr/bin/cairn-peer
  cli=$image/usr/bin/cairn
  PEER_ARCHIVE=$image/usr/share/cairn/peer.archive
fi
trap clean_up EXIT
# The directory is on the archive's file system, so that moving the archive into place is atomic.
dir=$(mktemp -d "${PEER_ARCHIVE%/*}/prepare.XXXXXX")
# The caller's certificates and login are for another cluster.
client=(env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_DATA="$dir" "$cli")
say "creating the class archive for Java $JAVA_MAJOR (once per build, about a minute) ..."
run || die "could not create the class archive, so peers will start more slowly: $(tail -n 3 "$dir/${NAMES[0]}.out" | cut -c 1-200)"
