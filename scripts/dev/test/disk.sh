#!/usr/bin/env bash
# Completely fills a supervised peer's disk, including the reserve, and then frees it. The peer must exit, wait for
# space and recover automatically. Ctrl-C must then stop it. Needs ports 24379 to 24381, and root to mount a small disk.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly ENDPOINT=127.0.0.1:24379
# A slow machine may need most of this, because the restart backoff grows to 30 s.
readonly TIMEOUT_SECONDS=180
# Free space low enough for writes to be rejected, but enough for a snapshot.
readonly ALMOST=$((24 << 20))
readonly HTTP_HOST=127.0.0.1 HTTP_PORT=24381
# Deleting a nonexistent key of this size consumes space only in the Raft log.
readonly LARGE_KEY_BYTES=1000000
readonly DELETES_MAX=200

work=$(mktemp -d)
disk=$work/n1
peer_output=$work/peer.out
peer=
mkdir "$disk"
if ! mount -t tmpfs -o size=128m cairn-test "$disk"; then
  rmdir "$disk" "$work"
  say "NOT RUN: a small disk of its own needs root"
  exit 0
fi

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the peer's output:"; tail -n 30 "$peer_output" >&2 || true; }
  if [[ -n $peer ]]; then
    kill "$peer" 2>/dev/null || true
    wait "$peer" 2>/dev/null || true
  fi
  umount "$disk" || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

step() { say "- $*"; }

cairn() { "$SCRIPTS/cairn" --endpoints="$ENDPOINT" --command-timeout=30s --dial-timeout=30s "$@"; }

# await WHAT COMMAND...
await() {
  local what=$1 deadline=$((SECONDS + TIMEOUT_SECONDS))
  shift
  until "$@" >/dev/null 2>&1; do
    kill -0 "$peer" || die "start-peer.sh ended while waiting for: $what"
    ((SECONDS < deadline)) || die "not within $TIMEOUT_SECONDS s: $what"
    sleep 0.5
  done
}

has_logged() { grep -qF -- "$1" "$peer_output"; }

has_before() { [[ $(cairn get before --print-value-only) == yes ]]; }

# fill LEAVE: uses up all but LEAVE bytes of the currently free space, but not space freed meanwhile.
fill() {
  local free
  free=$(df --output=avail -B1 "$disk" | tail -n 1)
  ((free <= $1)) || head -c "$((free - $1))" /dev/zero 2>/dev/null >>"$disk/full" || true
}

# Sends a request that grows the Raft log but not the store.
large_delete() (
  exec 3<>"/dev/tcp/${ENDPOINT/://}"
  body="{\"key\":\"$(head -c "$LARGE_KEY_BYTES" /dev/zero | base64 -w 0)\"}"
  printf 'POST /v3/kv/deleterange HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s' "${#body}" "$body" >&3
  head -n 1 <&3
)

step "a supervised peer starts on a small disk"
# A process that a script starts with & ignores SIGINT unless the default handler is restored.
CAIRN_PID_FILE=$work/pid env --default-signal=INT "$SCRIPTS/start-peer.sh" --supervise --name=n1 --data-dir="$disk" --raft-log-max-bytes=64MiB \
  --listen-client-urls="http://$ENDPOINT" --listen-peer-urls=http://127.0.0.1:24380 --listen-metrics-urls="http://$HTTP_HOST:$HTTP_PORT" \
  --disk-warn-bytes=48MiB --disk-purge-bytes=40MiB --disk-refuse-bytes=32MiB --disk-reserve-bytes=16MiB >"$peer_output" 2>&1 &
peer=$!
await "a put" cairn put before yes

step "its disk is filled: writes are rejected, reads continue"
fill "$ALMOST"
await "the refusal" eval '! cairn put more no'
await "what cairn status says of it" eval 'cairn status --wide | grep -q refusing'
await "a read" has_before

step "the reserve is used up: it exits, and waits for free space"
for ((n = 0; n < DELETES_MAX; n++)); do
  fill 0
  ! has_logged "cairn: stopped: " || break
  large_delete >/dev/null 2>&1 || true
done
await "the end of the peer" has_logged "cairn: stopped: "
fill 0
await "the wait for free space" has_logged "the peer's disk is full; restarting once there is free space"

step "space is freed: it restarts, and accepts writes"
rm "$disk/full"
await "a put" cairn put after yes
await "what was written before" has_before
(($(grep -cF "the peer's disk is full" "$peer_output") == 1)) || die "the wait should be logged once"

step "Ctrl-C stops the script and the peer"
java=$(<"$work/pid")
kill -INT "$peer"
deadline=$((SECONDS + TIMEOUT_SECONDS))
for pid in "$peer" "$java"; do
  while kill -0 "$pid" 2>/dev/null; do
    ((SECONDS < deadline)) || die "process $pid still runs $TIMEOUT_SECONDS s after Ctrl-C: $(tr '\0' ' ' <"/proc/$pid/cmdline")"
    sleep 0.2
  done
done
peer=
say "passed"
