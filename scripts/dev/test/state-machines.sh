#!/usr/bin/env bash
# Runs docs/state-machines.md with real peers: the bank, the job queue as a jar, an upgrade, and the way out of a command that stops
# every peer. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly DOCS=$CAIRN_HOME/docs/state-machines.md
work=$(mktemp -d)
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB PATH=$CAIRN_HOME/scripts:$PATH
unset CAIRN_ENDPOINTS

clean_up() {
  local code=$?
  stop-cluster.sh --purge >/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

# expect PATTERN COMMAND...
expect() {
  local output
  output=$("${@:2}" 2>&1 </dev/null) || true
  grep -qE -- "$1" <<<"$output" || die "'${*:2}' printed '$output' instead of '$1'"
}

bank() {
  local command commands
  awk '/^```/ { block = $0 == "```console"; next } block' "$DOCS" >"$work/expected"
  mapfile -t commands < <(sed -n 's/^\$ //p' "$work/expected")
  start-cluster.sh --state-machine="$CAIRN_HOME/conf/examples/Bank.java" >/dev/null
  for command in "${commands[@]}"; do
    printf '$ %s\n%s\n' "$command" "$(timeout 60 bash -c "$command" 2>&1 </dev/null)"
  done >"$work/actual"
  diff -u "$work/expected" "$work/actual" || die "docs/state-machines.md shows other output"
  stop-cluster.sh n3 --purge >/dev/null
  start-cluster.sh n3 >/dev/null
  expect '^4$' cairn --endpoints=127.0.0.1:32379 query --consistency=s balance bo
  stop-cluster.sh --purge >/dev/null
  say "passed: the bank, and a wiped peer"
}

# jobs_jar VERSION: the job queue of the docs, with that version and two more commands.
jobs_jar() {
  awk '/^import io.cairn.common/ { block = 1 } /^```/ { block = 0 } block' "$DOCS" \
    | sed -e "s/^public final class.*/& public int version() { return $1; }/" \
      -e 's/switch (words\[0\]) {/& case "version" -> job = "v" + transaction.version(); case "recurse" -> apply(command, transaction);/' >"$work/Jobs.java"
  "$JAVA_HOME/bin/javac" --release 17 -cp "$CAIRN_DIST/lib/*" -d "$work/classes" "$work/Jobs.java"
  "$JAVA_HOME/bin/jar" cf "$work/jobs-$1.jar" -C "$work/classes" .
}

poison() {
  local id deadline=$((SECONDS + 60))
  cairn submit recurse >/dev/null 2>&1 || true
  until id=$(grep -ohm1 -- '--skip-command=[0-9]*\.[0-9]*' "$CAIRN_DATA/n1.out"); do
    ((SECONDS < deadline)) || die "n1 did not name the command"
    sleep 0.2
  done
  stop-cluster.sh >/dev/null || true
  CAIRN_SKIP_COMMAND=${id#*=} start-cluster.sh >/dev/null
  expect '^one$' cairn submit take
  export CAIRN_SKIP_COMMAND=${id#*=}
  say "passed: $id"
}

upgrade() {
  local name
  for name in n1 n2 n3; do
    stop-cluster.sh "$name" >/dev/null
    start-cluster.sh --state-machine="$work/jobs-2.jar" "$name" >/dev/null
    expect '^v1$' cairn submit version
  done
  cairn upgrade finalize >/dev/null
  expect '^v2$' cairn submit version
  stop-cluster.sh n3 >/dev/null
  expect 'runs version 2 of its state machine Jobs' start-cluster.sh --state-machine="$work/jobs-1.jar" n3
  stop-cluster.sh n3 --purge >/dev/null || true
  expect 'runs the state machine Jobs, and this peer was started with Bank' \
    start-cluster.sh --state-machine="$CAIRN_HOME/conf/examples/Bank.java" n3
  say "passed: an upgrade, one peer at a time"
}

find_java javac
bank
jobs_jar 1
jobs_jar 2
start-cluster.sh --state-machine="$work/jobs-1.jar" >/dev/null
expect '^one$' cairn submit add one
poison
upgrade
