#!/usr/bin/env bash
# Checks that scripts/prepare.sh completes although an append of its training times out, as it can on a busy machine.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

# Each wait covers a large part of a run of prepare.sh.
SETTLE_SECONDS=240

find_java java

work=$(mktemp -d)
prepare=

clean_up() {
  [[ -z $prepare ]] || kill "$prepare" 2>/dev/null || true
  wait
  rm -rf "$work"
}
trap clean_up EXIT

has_records() {
  local endpoint
  endpoint=$(grep -ohsP '(?<=serves clients on )[^,]+' "$work"/prepare.*/second.log) \
    && "$CAIRN_HOME/scripts/cairn" --endpoints="$endpoint" log read prepare --limit=1 2>/dev/null | grep -q .
}

has_exited() { ! kill -0 "$prepare" 2>/dev/null; }

step "the training runs in a copy of the build, so that other tests keep their complete archive"
cp -r "$CAIRN_HOME"/{conf,scripts} "$CAIRN_DIST/lib" "$work"
"$work/scripts/prepare.sh" --quick &>"$work/out" &
prepare=$!
eventually has_records

step "the peer pauses until the append has failed"
peer=$(pgrep -P "$prepare" -f -- --name=recorded)
kill -STOP "$peer"
eventually grep -q 'not known whether the write was applied' "$work"/prepare.*/recorded.out
kill -CONT "$peer"

step "the script warns, and still creates an archive"
eventually has_exited
wait "$prepare" || die "prepare.sh failed: $(<"$work/out")"
expect "the warning" 'will be incomplete.* log append' cat "$work/out"
[[ -s $work/cairn-peer-$JAVA_MAJOR.aot ]] || die "there is no archive: $(<"$work/out")"
say "passed: prepare.sh survives a failed append"
