#!/usr/bin/env bash
# Usage: prepare.sh [--quick]
#
# Creates the class archives that speed up the startup of peers and of the command line. Run it once per build and Java
# version.
#
# The script runs a temporary cluster with TLS and a state machine. It kills and restarts one peer, which then replays
# its Raft log, installs a snapshot and serves requests. The archive contains the classes that this peer loaded and the
# profiles of the methods that it compiled. With the archive, startup takes less than half of the CPU time.
#
# The peer also serves two minutes of writes, jobs and reads, so that later peers reach their full speed sooner.
# --quick shortens that part. start-cluster.sh runs the script with --quick if there is no archive.
#
# dev/image.sh passes --image ROOT to create the archive of the image whose root file system is ROOT.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "$(realpath -- "${BASH_SOURCE[0]}")")/lib/common.sh"
# shellcheck source=lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"

readonly READY_SECONDS=120
# The JVM writes the archive as it exits, which takes long on a slow machine.
readonly STOP_SECONDS=180
# How long the append may lag behind its input before it counts as failed. Its requests time out much sooner.
readonly APPEND_LAG_SECONDS=30
readonly LOAD=(--clients=16 --warmup=0s --val-size=256 --key-space=1000)
# This many appends make the JVM record the append path as code to compile.
readonly APPENDS=150
# For how many seconds the peer serves single requests in each role, with and without --quick. The optimizing compiler
# needs about 15,000 calls of a method.
readonly TRAINING_SECONDS=60 QUICK_TRAINING_SECONDS=15
# The first peer writes the archive. The other two form a majority while it is down.
readonly NAMES=(recorded second third)
# The indexes in pids of the JVM that runs the commands, of the one that writes the command line's archive, and of the
# subshell that writes records.
readonly LOOP_INDEX=3 CLI_INDEX=4 WRITER_INDEX=5
# The flags of the JVMs that write no archive. They are too short-lived for the optimizing compiler, and they run only
# code from this build, so they skip the verification of bytecode.
readonly UNRECORDED='-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote'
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
# The file descriptors that connect this script to the command loop.
commands=
responses=
records=
append_failed=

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

# start_command_loop: starts the one JVM that runs all commands. It gets none of the caller's settings, because the
# caller's certificates and login are for another cluster.
start_command_loop() {
  CAIRN_SAVE_CLASSES='' CAIRN_CLI_JAVA_OPTS=$UNRECORDED cli_jvm "$CAIRN_HOME" "$CAIRN_DIST" '' bench
  mkfifo "$dir"/{commands,responses,records}
  env -i "$JAVA_HOME/bin/java" "${CLI_JVM[@]}" -cp "$CAIRN_DIST/lib/*" io.cairn.cli.CommandLoop "$dir/records" \
    <"$dir/commands" >"$dir/responses" 2>>"$dir/${NAMES[0]}.out" &
  pids[LOOP_INDEX]=$!
  exec {commands}>"$dir/commands" {responses}<"$dir/responses" {records}<>"$dir/records"
}

# cairn ARGUMENT...: runs a command in that JVM. If the last argument is '&', the command runs in the background.
cairn() {
  local code
  (IFS=$'\t' && say "$*" >&"$commands") || return
  read -r -t "$READY_SECONDS" -u "$responses" code || die "could not create the class archive: 'cairn $*' did not return"
  return "$code"
}

make_certificate() { cairn cert ca --dir="$dir" && cairn cert peer --dir="$dir" --hosts=127.0.0.1; }

# make_state_machine: builds a jar if a JDK is available. If the peer compiled the source itself, its archive would
# include the compiler's classes.
make_state_machine() {
  [[ -x $JAVA_HOME/bin/javac && -r $CAIRN_HOME/conf/examples/Bank.java ]] || return 0
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$CAIRN_DIST/lib/*" -d "$dir/bank" "$CAIRN_HOME/conf/examples/Bank.java" \
    && "$JAVA_HOME/bin/jar" cf "$dir/bank.jar" -C "$dir/bank" .
}

make_files() {
  local compiler
  make_state_machine &>>"$dir/${NAMES[0]}.out" &
  compiler=$!
  make_certificate && wait "$compiler" || return 1
  shared+=(--{,peer-}cert-file="$dir/peer.pem" --{,peer-}key-file="$dir/peer.key" --peer-trusted-ca-file="$dir/ca.pem")
  [[ ! -e $dir/bank.jar ]] || shared+=(--state-machine="$dir/bank.jar")
}

# start_peer INDEX VARIABLE=VALUE...: starts a peer without the caller's settings.
start_peer() {
  local i=$1 name=${NAMES[$1]}
  env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_LOG_FILE="$dir/$name.log" "${@:2}" \
    "$peer" --name="$name" --data-dir="$dir/$name" "${shared[@]}" \
    --listen-client-urls="http://127.0.0.1:${clients[i]},https://127.0.0.1:${secure_clients[i]}" \
    --listen-peer-urls="https://127.0.0.1:${peers[i]}" --listen-metrics-urls="http://127.0.0.1:${https[i]}" &>>"$dir/$name.out" </dev/null &
  pids[i]=$!
}

# start_unrecorded INDEX: starts a peer that writes no archive.
start_unrecorded() { start_peer "$1" CAIRN_JAVA_OPTS="$UNRECORDED" CAIRN_GC=-XX:+UseSerialGC; }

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

# await_exit INDEX [SECONDS]
await_exit() {
  local deadline=$((SECONDS + ${2:-$STOP_SECONDS}))
  while kill -0 "${pids[$1]}" 2>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 0.1
  done
  wait "${pids[$1]}" || true
  unset "pids[$1]"
}

# attempt ARGUMENT...: runs a command, and only warns if it fails, because an incomplete archive is better than none.
attempt() { cairn "$@" || warn_incomplete "$@"; }

warn_incomplete() { warn "the class archive will be incomplete, which only slows the startup of peers, because this command failed: cairn $*"; }

# on INDEX ARGUMENT...: attempts a command on one peer.
on() { attempt --endpoints="http://127.0.0.1:${clients[$1]}" "${@:2}"; }

# load KIND DURATION: sends requests so that the peers load classes.
load() { attempt --endpoints="http://127.0.0.1:${clients[0]},http://127.0.0.1:${clients[1]}" bench "$1" --duration="$2" "${LOAD[@]}"; }

# append SECONDS COMMAND...: passes the lines that the command prints in that time to the append in the background. If the
# append has failed, nothing reads the pipe and a write blocks forever, so the command runs in a subshell with a deadline.
append() {
  [[ -z $append_failed ]] || return 0
  "${@:2}" >&"$records" &
  pids[WRITER_INDEX]=$!
  await_exit "$WRITER_INDEX" $(($1 + APPEND_LAG_SECONDS)) && return
  kill "${pids[WRITER_INDEX]}" 2>/dev/null || true
  await_exit "$WRITER_INDEX"
  append_failed=yes
  warn_incomplete log append prepare
}

print_slowly() {
  local i
  for ((i = 0; i < APPENDS; i++)); do
    say "$i"
    sleep 0.01
  done
}

# use_logs: appends records while a subscriber reads them.
use_logs() {
  on 0 log read prepare --follow --last=1 --limit="$APPENDS" '&'
  append $((APPENDS / 100)) print_slowly
}

# print_for SECONDS RECORDS: prints this many records at a time. The read only pauses, because no command is running.
print_for() {
  local deadline=$((SECONDS + $1)) lines
  mapfile -t lines < <(seq "$2")
  while ((SECONDS < deadline)); do
    printf '%256d\n' "${lines[@]}"
    read -r -t 0.001 -u "$responses" || true
  done
}

# append_for SECONDS RECORDS
append_for() { append "$1" print_for "$@"; }

# train: mostly sends one request at a time, which runs the code of each Raft log entry most often.
train() {
  append_for $((training / 5)) 1
  attempt train "127.0.0.1:${clients[0]}" $((training * 2 / 5))
  append_for $((training / 15)) 1000
  on 0 bench put --duration=$((training / 3))s --warmup=0s
}

# recover: leaves the first peer with a Raft log to replay, and so far behind that it needs a snapshot.
recover() {
  local i
  for i in "${!NAMES[@]}"; do
    start_unrecorded "$i"
  done
  await_ready || return 1
  kill_first
  on 1 snapshot create "${NAMES[@]:1}"
  start_recorded
  await_ready
}

# serve: sends requests to the recorded peer, first as a follower and then as the leader.
serve() {
  load mixed 1500ms
  load watch 500ms
  on 0 log append prepare '&'
  train
  on 0 leader transfer "${NAMES[0]}"
  train
  load mixed 1500ms
  load txn 500ms
  load range 500ms
  load renew 500ms
  use_logs
  [[ ! -e $dir/bank.jar ]] || attempt --endpoints="https://127.0.0.1:${secure_clients[0]}" --cacert="$dir/ca.pem" \
    submit '{"Deposit": {"account": "prepare", "amount": 1}}'
  on 0 snapshot create "${NAMES[0]}"
}

# record_cli: creates the command line's archive by saving a backup, which loads nearly all classes that other commands
# need. The command loop loads many more, and an archive of those would slow down every command.
record_cli() {
  env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" CAIRN_DATA="$dir" CAIRN_SAVE_CLASSES="$dir/cli-archive" \
    "$CAIRN_HOME/scripts/cairn" --endpoints="http://127.0.0.1:${clients[1]}" backup save "$dir/backups" &>/dev/null </dev/null &
  pids[CLI_INDEX]=$!
  await_exit "$CLI_INDEX" && [[ -s $dir/cli-archive ]] && mv "$dir/cli-archive" "$CLI_ARCHIVE"
}

# write_archives: stops the recorded peer, which then uses one core to write its archive, and meanwhile records the
# command line. The image has no archive for the command line. Replacing an archive is safe, because a running JVM keeps
# the old file open.
write_archives() {
  kill -TERM "${pids[0]}"
  [[ -n $image ]] || record_cli || true
  await_exit 0 && [[ -s $dir/archive ]] && mv "$dir/archive" "$PEER_ARCHIVE"
}

run() {
  choose_ports
  start_command_loop
  make_files || return 1
  recover || return 1
  serve
  write_archives
}

image=
training=$TRAINING_SECONDS
peer=$CAIRN_HOME/scripts/start-peer.sh
case ${1:-} in
  '') ;;
  --quick) training=$QUICK_TRAINING_SECONDS ;;
  --image) image=${2:?} ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: prepare.sh [--quick]" 2 ;;
esac
require_build
find_java java
class_archives
if [[ -n $image ]]; then
  peer=$image/usr/bin/cairn-peer
  PEER_ARCHIVE=$image/usr/share/cairn/peer.archive
fi
trap clean_up EXIT
# The directory is on the archive's file system, so that moving the archive into place is atomic.
dir=$(mktemp -d "${PEER_ARCHIVE%/*}/prepare.XXXXXX")
say "creating the class archive for Java $JAVA_MAJOR (once per build, about $((60 + 2 * training)) seconds) ..."
run || die "could not create the class archive, so peers will start more slowly: $(tail -n 3 "$dir/${NAMES[0]}.out" | cut -c 1-200)"
((training != QUICK_TRAINING_SECONDS)) || say "This was the short training. For the complete training, run $CAIRN_HOME/scripts/prepare.sh once."
