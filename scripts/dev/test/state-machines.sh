#!/usr/bin/env bash
# Runs the guides on state machines with real peers: state-machines.sh [bank | timers | changes | stalls | differences]...
# By default all of these, each on a cluster of its own. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"
# shellcheck source=transcript.sh
source "$CAIRN_HOME/scripts/dev/test/transcript.sh"

readonly DOCS=$CAIRN_HOME/docs/guides/state-machines.md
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

# deploy JAR: replaces the peers' file, and has them read it.
deploy() {
  cp "$work/$1.jar" "$work/live.jar"
  expect "a reload" '^Activated' cairn machine reload
}

start_live() {
  cp "$work/$1.jar" "$work/live.jar"
  start live
}

# shows PATTERN: whether the status has such a line, whatever its exit code.
shows() { { cairn machine status 2>&1 || true; } | grep -qE -- "$1"; }

none_has_stopped() { ! grep -h 'cairn: stopped' "$CAIRN_DATA"/*.out || die "a peer has stopped"; }

bank() {
  cp "$CAIRN_HOME/conf/examples/Bank.java" "$work"
  start-cluster.sh --state-machine="$work/Bank.java" >/dev/null
  run_transcript "$DOCS"
  expect "the retention" 'remembered for 1h' cairn idempotency-keys --retention=1h
  rm "$work/Bank.java"
  stop-cluster.sh n3 --purge >/dev/null
  start-cluster.sh n3 >/dev/null
  expect "a wiped peer without the file" '"balance":4' cairn --endpoints=127.0.0.1:32379 query --consistency=s '{"account": "bo"}'
}

timers() {
  local taken
  start jobs
  step "a job that is not done is handed out again, and not early"
  # A slow worker can finish a job that is ready again. Unless that removes it, "again" is taken before "late".
  cairn submit add again >/dev/null
  cairn submit 'done' again >/dev/null
  cairn submit add late >/dev/null
  taken=$SECONDS
  expect "take" '^late$' cairn submit take
  expect "the timers" 'Z +late$' cairn machine timers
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
  start-cluster.sh >/dev/null
  expect_failure "code that nobody allowed" 'the cluster was restored' cairn query next
  expect_failure "doctor" 'has not run since the cluster was restored' cairn doctor
  stop-cluster.sh >/dev/null
  start jobs
  expect "the timer waits" '^released: .*timers that are due: 1$' cairn backup overdue --release
  eventually is_next late
  expect "the log" '^finished$' cairn log read finished
}

changes() {
  local back
  build_jar strict -e 's/case "add"/case "add-is-gone"/'
  build_jar renamed -e 's/^public final class.*/& public String name() { return "Other"; }/'
  start_live jobs
  cairn user add ana:open-sesame >/dev/null
  cairn submit add one >/dev/null

  step "neither a reload nor a crash with another file changes the past"
  cp "$work/strict.jar" "$work/live.jar"
  back=$(cairn machine reload | grep -oP 'to go back: \K.*')
  expect_failure "the new code" "expected 'add JOB'" cairn submit add two
  crash
  cp "$work/renamed.jar" "$work/live.jar"
  start live
  expect "an old command" '^one$' cairn query next
  eventually grep -q 'is not the code that the cluster runs' "$CAIRN_DATA/n1.log"
  expect_failure "another name" 'override name\(\)' cairn machine reload

  step "going back, as the reload advised"
  eval "$back" >/dev/null
  expect "the old code" '^two$' cairn submit add two

  step "the commands, from a running peer and from a directory"
  expect "a running peer" '^ *[0-9]+ +20.*Z +- +submit add two' cairn commands
  crash
  cairn commands --limit=1000 --data-dir="$CAIRN_DATA/n1" >"$work/commands"
  expect "a directory" 'add-user ana *$' cat "$work/commands"
  ! grep -E 'open-sesame|[$]2[ab][$]' "$work/commands" || die "the commands show a password"

  step "a recovery replays each command with its code"
  expect "a recovery" '^recovered from' cairn recover commit "$CAIRN_DATA/n1" --all "$work/new" --initial-cluster="$ONLY_N1"
  move_in
  start-cluster.sh >/dev/null
  expect "the first command" '^one$' cairn submit take
  expect "the last command" '^two$' cairn submit take
}

stalls() {
  build_jar wrong -e "$(with_cases 'case "loop" -> { while (!job.equals("done")) {} } case "arm" -> transaction.schedule(command, transaction.time()); case "hoard" -> { List<int[]> all = new ArrayList<>(); while (all.add(new int[100])) {} }')" \
    -e 's/void onTimer.*/& if (job.text().equals("arm")) { onTimer(job, transaction); } else { Integer.parseInt(job.text()); }/' \
    -e 's/Bytes query(.*/& if (query.text().equals("hoard")) { java.util.stream.Stream.generate(() -> new int[100]).toList(); }/'
  start_live wrong
  cairn submit add one >/dev/null

  step "an endless loop suspends the state machine, and one step resumes it"
  expect_failure "the command" 'suspended' cairn submit loop
  shows "the command 'loop' stalled: .* at Jobs.apply\(Jobs.java:[0-9]+\)" || die "the status does not name the line"
  expect "a key" OK cairn put still served
  expect_failure "doctor" 'the state machine was suspended' cairn doctor
  expect "a resume" 'runs again' cairn machine resume

  step "so does a loop that fills the heap"
  expect_failure "the command" 'suspended' cairn submit hoard
  expect "a resume" 'runs again' cairn machine resume

  expect_failure "a query" 'keeps filling the heap' cairn query hoard

  step "a timer that throws is reported"
  cairn submit arm nothing >/dev/null
  eventually shows "The last was 'arm nothing'.*NumberFormatException.*Jobs.java:[0-9]+"
  expect_failure "doctor" 'have failed and wait for a retry: 1' cairn doctor
  expect "the failed timers" 'Z +arm nothing$' cairn machine timers --failed
  expect "a retry" 'scheduled again: 1$' cairn machine retry-timers
  eventually shows 'in the life of the cluster: 2'
  expect "discarding it" 'discarded: 1$' cairn machine discard-timers
  eventually quietly cairn doctor

  step "a timer overflows the stack while a member is down, with authentication on, and the others restart"
  cairn user add root:secret >/dev/null
  cairn role add root >/dev/null
  cairn user grant-role root root >/dev/null
  cairn auth enable >/dev/null
  local -x CAIRN_USER=root:secret
  stop-cluster.sh n3 >/dev/null
  cairn submit arm >/dev/null
  eventually shows 'The members wait for n3'
  crash
  start live n1 n2 &
  eventually shows 'The members wait for n3'
  eventually quietly cairn machine skip
  wait $!
  eventually shows "Suspended since .* the timer 'arm' failed: java.lang.StackOverflowError"
  deploy jobs
  eventually is_next arm

  step "the member that was down, and one that is wiped, arrive at the same data"
  start live n3
  purge n2
  start live n2
  expect "the comparison" . cairn check
  none_has_stopped
}

differences() {
  build_jar wrong -e "$(with_cases 'case "say" -> job = "" + System.nanoTime(); case "roll" -> transaction.shared().put(Bytes.utf8("dice"), Bytes.utf8("" + Math.random()));')"
  start_live wrong

  step "a result that differs is reported"
  cairn submit say >/dev/null
  eventually shows "Not deterministic: .* the command 'say'"
  expect_failure "doctor" 'got a different result' cairn doctor
  expect "a command" '^one$' cairn submit add one

  step "data that differs suspends the state machine, and what it has not touched is served"
  cairn submit roll >/dev/null
  eventually shows 'resume --from MEMBER'
  expect "a key" OK cairn put still served
  expect_failure "its key" 'suspended' cairn get dice
  expect_failure "no copy" 'name the member' cairn machine resume

  step "one command continues from a chosen copy, twice in a row"
  expect "a resume" 'runs again' cairn machine resume --from n2
  cairn submit roll >/dev/null
  eventually shows 'resume --from MEMBER'
  deploy jobs
  expect "a resume" 'runs again' cairn machine resume --from n3
  eventually quietly cairn check
  expect "a command" '^one$' cairn submit take
  expect "a key" served cairn get still
  eventually quietly cairn doctor
  none_has_stopped
}

(($# > 0)) || set -- bank timers changes stalls differences
find_java javac
build_jar jobs
for scenario in "$@"; do
  case $scenario in
    bank) bank ;;
    timers) timers ;;
    changes) changes ;;
    stalls) stalls ;;
    differences) differences ;;
    *) die "unknown scenario $scenario" 2 ;;
  esac
  purge
  say "passed: $scenario"
done
