#!/usr/bin/env bash
# Usage: start-peer.sh [--supervise] [FLAG...]
#
# Runs one peer in the foreground. The flags are passed to the peer. 'start-peer.sh --help' lists them.
#
# Options:
#   --supervise      Restart the peer after a fatal error. The first restart is immediate, and later ones back off
#                    from 1 s to 30 s. If the disk is full or a member's port is in use, keep retrying. The peer is not
#                    restarted after a graceful shutdown, a kill, invalid settings, or its removal from the cluster.
#
# Environment:
#   CAIRN_JAVA_OPTS  Additional JVM flags. To change the amount of memory, use --memory-limit instead.
#   CAIRN_GC         JVM flags that replace the default garbage collector flags.
#
# Example:
#   scripts/start-peer.sh --supervise --config-file=conf/peer.properties
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "$(realpath -- "${BASH_SOURCE[0]}")")/lib/common.sh"

readonly BACKOFF_MIN_SECONDS=1
readonly BACKOFF_MAX_SECONDS=30
# A peer that ran this long was healthy, so the backoff resets.
readonly HEALTHY_SECONDS=60

readonly EXIT_INVALID_SETTINGS=2
readonly EXIT_REMOVED=4
readonly EXIT_DISK_FULL=5
# The exit codes after SIGINT, SIGKILL and SIGTERM (128 + the signal). A JVM crash (SIGABRT, SIGSEGV) is not included. A
# killed peer is not restarted, because the operator may be about to delete its directory. A kill by the kernel's
# out-of-memory killer looks the same, so use a service manager to restart a peer in that case.
readonly EXITS_KILLED=" 130 137 143 "

peer_args=()

# Sets peer_args and supervise. The peer rejects a value that is neither true nor false.
read_arguments() {
  local word flags=()
  for word in "$@"; do
    case $word in
      --supervise | -supervise) flags+=(--supervise=true) ;;
      *) flags+=("$word") peer_args+=("$word") ;;
    esac
  done
  setting supervise "${flags[@]}"
  supervise=
  [[ ! ${SETTING,,} =~ ^[[:space:]]*(true|t|1|yes|on)[[:space:]]*$ ]] || supervise=true
}

java_command() {
  find_java java
  class_archives
  is_current "$PEER_ARCHIVE" || PEER_ARCHIVE=
  peer_jvm "$CAIRN_HOME" "$CAIRN_DIST" "$PEER_ARCHIVE" "${peer_args[@]}"
  command=("$JAVA_HOME/bin/java" "${PEER_JVM[@]}" -cp "$CAIRN_DIST/lib/*" "$PEER_CLASS" "${peer_args[@]}")
}

# Records the pid to signal: the peer's, or this script's while it waits to restart the peer.
record_pid() {
  if [[ -n ${CAIRN_PID_FILE:-} ]]; then
    printf '%s\n' "$1" >"$CAIRN_PID_FILE.new"
    mv "$CAIRN_PID_FILE.new" "$CAIRN_PID_FILE"
  fi
}

# Always send the peer TERM: a process that bash starts with & ignores INT, and the JVM inherits that.
stop_child() {
  stopping=yes
  if [[ -n $child ]]; then
    kill -TERM "$child" 2>/dev/null || true
  fi
}

# wait returns early on a signal, so repeat until the peer has exited.
wait_for_child() {
  local code
  while true; do
    code=0
    wait "$child" || code=$?
    kill -0 "$child" 2>/dev/null || return "$code"
  done
}

# Removes the pid file, unless another run of this script has already overwritten it.
remove_pid_file() {
  local file=${CAIRN_PID_FILE:-}
  if [[ -n $file && -r $file && $(<"$file") == "$last_child" ]]; then
    rm -f "$file"
  fi
}

run_supervised() {
  local backoff=0 started code last_code=0
  stopping=
  child=
  last_child=
  trap remove_pid_file EXIT
  trap stop_child INT HUP TERM
  while true; do
    started=$SECONDS
    "${command[@]}" &
    child=$!
    last_child=$child
    record_pid "$child"
    # A signal may have arrived while there was no child to forward it to.
    [[ -z $stopping ]] || stop_child
    code=0
    wait_for_child || code=$?
    child=
    if ((code == 0)) || [[ -n $stopping ]]; then
      exit "$code"
    fi
    if ((code == EXIT_INVALID_SETTINGS)); then
      die "the peer rejected its settings or its data (see above); not restarting" "$code"
    fi
    if ((code == EXIT_REMOVED)); then
      die "the peer was removed from its cluster; not restarting" "$code"
    fi
    if [[ $EXITS_KILLED == *" $code "* ]]; then
      die "the peer was killed (exit $code), by a signal or the OOM killer (see dmesg); not restarting" "$code"
    fi
    ((SECONDS - started < HEALTHY_SECONDS)) || backoff=0
    if ((code != EXIT_DISK_FULL)); then
      warn "the peer exited with code $code; restarting in $backoff s"
    elif ((last_code != EXIT_DISK_FULL)); then
      warn "the peer's disk is full; restarting once there is free space, retrying at least every $BACKOFF_MAX_SECONDS s"
    fi
    last_code=$code
    record_pid $$
    last_child=$$
    sleep "$backoff" &
    wait $! || true
    [[ -z $stopping ]] || exit "$code"
    backoff=$((backoff == 0 ? BACKOFF_MIN_SECONDS : backoff * 2))
    ((backoff <= BACKOFF_MAX_SECONDS)) || backoff=$BACKOFF_MAX_SECONDS
    # An upgrade may have replaced the jars, in which case the class archive still holds the old classes.
    java_command
  done
}

read_arguments "$@"
require_build
java_command
# Data files are private. A class archive must be readable by all, because root may create it for a service.
[[ -n ${CAIRN_SAVE_CLASSES:-} ]] || umask 077
if [[ $supervise == true ]]; then
  run_supervised
fi
record_pid $$
exec "${command[@]}"
