#!/usr/bin/env bash
# Checks what users see in the data of each release in formats/, which formats/save.sh has saved. It starts a peer on each
# data directory, and restores each backup. SavedReleasesTest compares the rows of the same data. Needs the ports of n1.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
require_build
# shellcheck source=formats/peer.sh
source "$CAIRN_HOME/scripts/dev/test/formats/peer.sh"
export CAIRN_USER=root:secret

readonly RESPONSE_SECONDS=120

# Starts one JVM for the commands, because a JVM for each would take most of this test's time.
start_commands() {
  find_java javac
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$CAIRN_DIST/lib/*" -d "$work/classes" "$RELEASES/Commands.java"
  cli_jvm "$CAIRN_HOME" "$CAIRN_DIST" ''
  mkfifo "$work"/{commands,responses}
  "$JAVA_HOME/bin/java" "${CLI_JVM[@]}" -cp "$work/classes:$CAIRN_DIST/lib/*" io.cairn.cli.Commands "$work" \
    <"$work/commands" >"$work/responses" &
  pids[commands]=$!
  exec {commands}>"$work/commands" {responses}<"$work/responses"
}

# cairn ARGUMENT...: runs a command in that JVM.
cairn() {
  local code arguments=("${CONNECTION[@]}" "--user=$CAIRN_USER" "$@")
  (IFS=$'\t' && say "${arguments[*]}" >&"$commands")
  read -r -t "$RESPONSE_SECONDS" -u "$responses" code || die "'cairn $*' did not return"
  cat "$work/out"
  cat "$work/err" >&2
  return "$code"
}

# joined ARGUMENT...: prints the output of a command as one line.
joined() { cairn "$@" | paste -sd ,; }

has_keys_and_users() {
  expect "the keys" '^balance/ana,150,(balance/bob,120,)?color,blue,desk/lamp,on,end,,leased,yes,size,large$' joined get '' --prefix
  expect "a leased key" '"lease":"[0-9a-f]+"' cairn get leased -w json
  CAIRN_USER=ana:word expect "a user's permissions" '^on$' cairn get desk/lamp
  CAIRN_USER=ana:word expect_failure "a revoked permission" 'permission denied' cairn get color
}

has_logs() {
  expect "a log, from its cursor on" '^long +,last$' joined log read orders --cursor=billing --at-most-once
  expect "a trimmed log" '^b,c,d,e$' joined log read events
  cairn log read bulk | cmp - ./bulk || die "the large record differs"
  since 1.1.0 || return 0
  expect "a dead letter" 'job 7' cairn log read failed-jobs
  expect "the cursor of a consumer" 'workers' cairn log cursor list
}

has_labelled_records() {
  expect "a header" '"headers":\{"schema":"2"\}' cairn log read user/1 -w json
  expect "a tag" '^registered,renamed,moved$' joined log read --prefix user/ --tag=name:ana
  expect "a cursor on a tag" '^renamed,moved$' joined log read --prefix user/ --tag=name:ana --cursor=audit --at-most-once
  expect "a redacted record" '"redacted":true' cairn log read user/2 -w json
  expect "the retention of a prefix" 'user/.*deletes empty logs' cairn log retentions
}

has_jobs() {
  expect "a queue" 'senders .* 1 in flight, 1 to retry' cairn log cursor list
  expect "the result of a job" '^sent$' cairn log read results
  expect "a dead job" '^fails$' cairn log read dead-letter/senders
  expect "a delayed append" 'reminders .*2100-01-01' cairn log delayed list
}

has_erased_and_imported_data() {
  expect "a kept tag" '"redacted":true' cairn log read coupons --tag=coupon:A7 -w json
  [[ -z $(cairn log read coupons --tag=name:cy -w json) ]] || die "an erased tag has a record"
  CAIRN_USER=ana:word expect "an imported key, and the permission for a command" '^8$' cairn submit '{"Deposit":{"account":"cy","amount":1}}'
  CAIRN_USER=ana:word expect_failure "another command" 'permission denied' cairn submit '{"Audit":{"account":"cy"}}'
}

has_machine() {
  expect "the stored code" '^151$' cairn submit '{"Deposit":{"account":"ana","amount":1}}'
  expect "a pending timer" '^2100-.*"Check":\{"account":"ana"' cairn machine timers
  since 1.1.0 || return 0
  expect "a failed timer" 'not-bob' cairn machine timers --failed
}

has_all_data() {
  has_keys_and_users
  has_logs
  has_machine
  since 2.0.0 || return 0
  has_labelled_records
  has_jobs
  since 2.1.0 || return 0
  has_erased_and_imported_data
}

has_members() {
  if since 1.1.0; then
    expect "a spare" 'spare.*n2' cairn member list
    expect "a maintenance mark" 'maintenance.*n1' cairn member list
  else
    expect "a learner" 'n2.*true$' cairn member list
  fi
}

# Replaces the stored code, and with it the stored JSON library, with a build against this version.
new_code_reads_the_data() {
  expect "a reload" Ledger cairn machine reload
  expect "a stored value" '^152$' cairn submit '{"Deposit":{"account":"ana","amount":1}}'
  since 1.1.0 || return 0
  expect "a typed timer" '"Bill"' cairn machine timers
  expect "a stored month and enum" '"month":"MARCH","tone":"FIRM"' cairn submit '{"Pay":{"account":"ana"}}'
  [[ $(cairn machine timers) != *'"Bill"'* ]] || die "the timer was not cancelled"
}

start_commands
for file in "$RELEASES"/*.tar.xz; do
  release=$(basename "$file" .tar.xz)
  step "the data directory and the backup of $release"
  mkdir "$work/$release"
  cd "$work/$release"
  tar --extract --file="$file"
  # The comment makes the file differ from the one that the cluster runs.
  { cat "$RELEASES/typed/Ledger.java" && echo '// This build.'; } >Ledger.java
  start n1 data --state-machine=Ledger.java
  has_all_data
  has_members
  new_code_reads_the_data
  ! compgen -G 'data/store/live-*/*.records' || die "a record file was not converted"
  crash n1
  "$CAIRN_HOME/scripts/cairn" backup restore backups --run-code --name=n1 --data-dir=restored --initial-cluster=$MEMBERS &>n1.log
  start n1 restored
  has_all_data
  crash n1
done
say "passed: the formats of all releases"
