#!/usr/bin/env bash
# Runs docs/state-machines.md with real peers: state-machines.sh [bank | timers | overflow | endless | upgrade]...
# By default all of these, each on a cluster of its own. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

readonly DOCS=$CAIRN_HOME/docs/state-machines.md
readonly ONLY_N1=n1=http://127.0.0.1:2380
# The timer of the job queue in the docs.
readonly JOB_SECONDS=30
work=$(mktemp -d)
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB PATH=$CAIRN_HOME/scripts:$PATH
unset CAIRN_ENDPOINTS

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 "$CAIRN_DATA"/*.log >&2 || true; }
  crash
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { command cairn --command-timeout=30s --dial-timeout=30s "$@"; }

# start JAR [NAME...]
start() { start-cluster.sh --state-machine="$work/$1.jar" "${@:2}" >/dev/null; }

# Kills all peers, so that they take no last snapshot.
crash() {
  local name pid
  for name in n1 n2 n3; do
    if pid=$(peer_pid "$name"); then
      kill -KILL "$pid" || true
    fi
  done
  stop-cluster.sh >/dev/null || true
}

purge() { stop-cluster.sh "$@" --purge >/dev/null; }

# move_in: replaces the cluster with the member that was created in new/.
move_in() {
  purge
  mv "$work/new/n1" "$CAIRN_DATA"
  say "$ONLY_N1" >"$CAIRN_DATA/cluster"
}

is_next() { [[ $(cairn query next 2>&1) == "$1" ]]; }

# build_jar NAME [SED-ARGUMENT...]: the job queue of the docs, with these edits.
build_jar() {
  awk '/^import io.cairn.common/ { block = 1 } /^```/ { block = 0 } block' "$DOCS" | sed -e '' "${@:2}" >"$work/Jobs.java"
  "$JAVA_HOME/bin/javac" --release 17 -cp "$CAIRN_DIST/lib/*" -d "$work/classes" "$work/Jobs.java"
  "$JAVA_HOME/bin/jar" cf "$work/$1.jar" -C "$work/classes" .
}

# with_cases CASES: the edit that adds them to apply.
with_cases() { say "s/switch (words\[0\]) {/& $1/"; }

# Prints the last call that n1 advises to skip.
advised() { grep -ohP -- '--skip-command=\K[0-9]+\.[0-9]+' "$CAIRN_DATA/n1.out" "$CAIRN_DATA/n1.log" | sort -V | tail -n 1; }

# stopped_by PATTERN: waits until every peer has stopped with that message.
stopped_by() {
  local name
  for name in n1 n2 n3; do
    eventually grep -q "$1" "$CAIRN_DATA/$name.out"
  done
  crash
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
  expect "a wiped peer" '^4$' cairn --endpoints=127.0.0.1:32379 query --consistency=s balance bo
}

timers() {
  local taken
  start jobs
  step "a job that is not done is handed out again, and not early"
  cairn submit add late >/dev/null
  taken=$SECONDS
  expect "take" '^late$' cairn submit take
  eventually is_next late
  ((SECONDS - taken >= JOB_SECONDS)) || die "the timer fired after $((SECONDS - taken)) s"

  step "its timer comes due while all peers are down"
  cairn submit add finished >/dev/null
  expect "take" '^finished$' cairn submit take
  cairn submit 'done' finished >/dev/null
  expect "take" '^late$' cairn submit take
  taken=$SECONDS
  cairn backup save "$work/backups" >/dev/null
  crash
  ((SECONDS - taken < JOB_SECONDS)) || warn "this machine is so slow that the timer may have fired already"
  while ((SECONDS - taken <= JOB_SECONDS)); do sleep 1; done
  start jobs
  # "finished" would come first, had its timer not been cancelled.
  eventually is_next late
  expect "the comparison" . cairn check

  step "and it fires again after a restore"
  expect "restore" 'timers that fired later fire again' cairn backup restore "$work/backups" --all "$work/new" --initial-cluster="$ONLY_N1"
  move_in
  expect_failure "no machine" 'runs the state machine Jobs, and this peer was started without one' start-cluster.sh
  stop-cluster.sh >/dev/null
  start jobs
  eventually is_next late
  expect "the log" '^finished$' cairn log read finished
}

overflow() {
  local skipped recover=(cairn recover commit "$work/survivor" --all "$work/new" --initial-cluster="$ONLY_N1")
  build_jar deep -e "$(with_cases 'case "recurse" -> apply(command, transaction); case "arm" -> transaction.schedule(command, transaction.time());')" \
    -e 's/void onTimer.*/& if (job.text().equals("arm")) { onTimer(job, transaction); }/'
  start deep
  cairn submit add one >/dev/null
  cairn submit 'done' zero >/dev/null

  step "a command overflows the stack, and is skipped"
  quietly command cairn submit recurse || true
  stopped_by "StackOverflowError in the command 'recurse'"
  skipped=$(advised)
  CAIRN_SKIP_COMMAND=$skipped start deep
  expect "a query" '^one$' cairn query next

  step "so is a timer"
  cairn submit 'done' half >/dev/null
  quietly command cairn submit arm || true
  stopped_by "StackOverflowError in the timer 'arm'"
  skipped+=,$(advised)
  cp -a "$CAIRN_DATA/n1" "$work/survivor"
  CAIRN_SKIP_COMMAND=$skipped start deep
  expect "a command" '^two$' cairn submit add two

  step "a recovery replays the commands, and skips the same"
  expect_failure "no machine" 'Jobs.* without one' "${recover[@]}"
  expect_failure "another machine" 'Jobs.*Bank' "${recover[@]}" --state-machine="$CAIRN_HOME/conf/examples/Bank.java"
  expect_failure "no skip" '--skip-command=[0-9]' "${recover[@]}" --state-machine="$work/deep.jar"
  expect "a recovery" '^recovered from' "${recover[@]}" --state-machine="$work/deep.jar" --skip-command="$skipped"
  move_in
  start deep
  expect "the machine's keys" '^one$' cairn submit take
  [[ $(cairn log read finished | xargs) == 'zero half' ]] || die "the log has: $(cairn log read finished)"
}

endless() {
  local name
  build_jar endless -e "$(with_cases 'case "loop" -> { while (true) { java.util.concurrent.locks.LockSupport.park(); } }')"
  start endless
  cairn submit add one >/dev/null
  step "a command never ends; the peers show where, and a fixed jar gets past it"
  quietly command cairn submit loop || true
  for name in n1 n2 n3; do
    eventually grep -q 'at .*Jobs.apply' "$CAIRN_DATA/$name.log"
    grep -q "the command 'loop' .* has blocked all writes .* --skip-command=" "$CAIRN_DATA/$name.log" || die "$name does not name the command"
  done
  crash
  start jobs
  expect "a command" '^one$' cairn submit take
  expect "the comparison" . cairn check
}

# refused_after_snapshot PATTERN [FLAG]: n3 starts empty.
refused_after_snapshot() {
  purge n3
  expect_failure "an empty peer" "$1" start-cluster.sh "${@:2}" n3
  grep -q 'installed the snapshot' "$CAIRN_DATA/n3.log" || die "n3 needed no snapshot"
  stop-cluster.sh n3 >/dev/null
}

upgrade() {
  local name version older='runs version 2 of its state machine Jobs'
  for version in 1 2; do
    build_jar "jobs-$version" -e "s/^public final class.*/& public int version() { return $version; }/" \
      -e "$(with_cases 'case "version" -> job = "v" + transaction.version();')"
  done
  start jobs-1
  step "an upgrade, one peer at a time"
  for name in n1 n2 n3; do
    stop-cluster.sh "$name" >/dev/null
    start jobs-2 "$name"
    expect "before the finalize" '^v1$' cairn submit version
  done
  cairn upgrade finalize >/dev/null
  expect "after it" '^v2$' cairn submit version
  cairn snapshot create --cluster >/dev/null

  step "a peer with the wrong machine is refused: by its own data, and by a snapshot"
  stop-cluster.sh n3 >/dev/null
  expect_failure "its own data" "$older" start jobs-1 n3
  refused_after_snapshot 'runs the state machine Jobs, and this peer was started with Bank' --state-machine="$CAIRN_HOME/conf/examples/Bank.java"
  refused_after_snapshot "$older" --state-machine="$work/jobs-1.jar"
  # Otherwise start-cluster.sh remembers the jar.
  rm "$CAIRN_DATA/state-machine"
  refused_after_snapshot 'runs the state machine Jobs, and this peer was started without one'
  start jobs-2 n3
  expect "the comparison" . cairn check
}

(($# > 0)) || set -- bank timers overflow endless upgrade
find_java javac
build_jar jobs
for scenario in "$@"; do
  case $scenario in
    bank) bank ;;
    timers) timers ;;
    overflow) overflow ;;
    endless) endless ;;
    upgrade) upgrade ;;
    *) die "unknown scenario $scenario" 2 ;;
  esac
  purge
  say "passed: $scenario"
done
