#!/usr/bin/env bash
# Saves the data of a release as VERSION.tar.xz, which all later builds must open: save.sh [BUILT CHECKOUT]
# The default is this checkout. When a release can store something new, write it here. Needs curl, xz, the ports of n1,
# and the same ports on 127.0.0.2. The file contains:
#   data/           the data directory after a crash
#   backups/        a backup of the empty cluster, a later backup, and the archive of the Raft log
#   first-entries   the gRPC response with the Raft log entries that precede the archive
#   last/           a backup of the final state, which the Raft log leads to
#   bulk            the record of the log "bulk"
set -euo pipefail
# shellcheck source=../../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lib/common.sh"
# shellcheck source=../../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
checkout=$(realpath -e -- "${1:-$CAIRN_HOME}")
# shellcheck source=peer.sh
source "$CAIRN_HOME/scripts/dev/test/formats/peer.sh"

find_java javac
((JAVA_MAJOR == OLDEST_JDK)) || die "set JAVA_HOME to a JDK $OLDEST_JDK, so that every supported JDK can run the stored code"
build=$checkout
release=$("$build/scripts/start-peer.sh" --version | sed 's/^cairn //; s/+.*//')
[[ ! -e $RELEASES/$release.tar.xz ]] || die "the files of $release are saved already"

fails() { ! quietly "$@" || die "'$*' should fail"; }
prints() { [[ $("${@:2}" 2>/dev/null) =~ $1 ]]; }
post() { curl --silent --show-error --fail --max-time 30 "127.0.0.1:2379$1" "${@:2}"; }
revision() { cairn get color -w json | sed 's/.*"revision":\([0-9]*\).*/\1/'; }
grant() { cairn lease grant "$1" | cut -d' ' -f2; }
deposit() { cairn submit "{\"Deposit\":{\"account\":\"$1\",\"amount\":$2}}" "${@:3}"; }
audit() { cairn submit "{\"Audit\":{\"account\":\"$1\"}}"; }

# The request is one gRPC frame with first_index = 1.
save_first_entries() {
  printf '\0\0\0\0\2\10\1' | post /cairn.v1.Admin/ReadEntries --http2-prior-knowledge --data-binary @- \
    --header 'content-type: application/grpc' --header 'te: trailers' --output first-entries
}

start_archive() {
  "$build/scripts/cairn" --endpoints=127.0.0.1:2379 backup schedule backups --continuous "${schedule_name[@]}" &>>schedule.log &
  pids[schedule]=$!
}

await_archive() {
  cairn put end ''
  eventually prints "\"to_revision\":$(revision)[,}]" cairn backup list backups -w json
}

# Copies a state machine to the file that the peers load. Before 1.2.0, the codec had another name.
provide_machine() {
  cp "$RELEASES/$1/Ledger.java" .
  since 1.2.0 || sed -i s/RecordCodec/JsonCodec/ Ledger.java
}

write_keys() {
  cairn put color green
  cairn put gone soon
  cairn del gone
  cairn put color red
  cairn compaction --physical "$(revision)"
  printf '%s\n' 'value("color") = "red"' '' 'put size large' 'get color' 'del gone' '' 'put size small' '' | cairn txn
  cairn put leased yes --lease="$(grant 2000000000)"
  local lease
  lease=$(grant 600)
  cairn put revoked yes --lease="$lease"
  cairn lease revoke "$lease"
  fails cairn put revoked again --lease="$lease"
  cairn put expired yes --lease="$(grant 8)"
  eventually prints '^$' cairn get expired
}

# The long record is stored in a blob file. Version 1.1.0 stored the large incompressible record in a record file.
write_logs() {
  cairn log append orders first "$(printf 'long%2000s' '')"
  fails cairn log append orders misplaced --expect=7
  { head -c 140000 /dev/urandom | tr -d '\n\r' && echo; } >bulk
  cairn log append bulk <./bulk
  cairn log retain orders --records=100 --age=876000h --wait-for-cursors
  cairn log read orders --cursor=billing --limit=1
  cairn log append events a b c d e --idempotency-key=events
  cairn log read --prefix '' --cursor=search --limit=2
  cairn log cursor reset events mail --from=3
  cairn log cursor reset events unused --from=3
  cairn log cursor delete events unused
  cairn log trim events --before=2
  cairn log append brief a b
  cairn log retain brief --age=1s
  cairn log append deleted a
  fails cairn log delete deleted
  cairn log delete deleted --force
}

run_java() { "$JAVA_HOME/bin/java" -cp "$build/ratis-app/target/cairn/lib/*" "$1"; }

consume() {
  cp "$RELEASES/Consume.java" .
  since 1.2.0 || sed -i '/\.shards(/d' Consume.java
  run_java Consume.java
}

# Stores each kind of row that cluster version 9 adds, and sends each of its commands.
write_labelled_records() {
  cairn log retain --prefix user/ --age=876000h --delete-empty
  cairn log retain --prefix gone/ --records=1
  cairn log retain --prefix gone/ --inherit
  cairn log append user/1 registered --tag=name:ana --header=schema=2 --unless-tag=name:ana --unless-prefix=user/
  fails cairn log append user/2 registered --tag=name:ana --unless-tag=name:ana --unless-prefix=user/
  cairn log append user/2 private --tag=name:bob
  cairn log redact user/2 1
  cairn log append user/1 renamed --tag=name:ana
  cairn log read --prefix user/ --tag=name:ana --cursor=audit --limit=1
  cairn log cursor reset events mail --skip-removed
}

write_delayed_appends() {
  cairn log append reminders never --at=2100-01-01T00:00Z --idempotency-key=never
  cairn log delayed cancel reminders "$(cairn log append reminders cancelled --delay=1h)"
  cairn log append reminders soon --delay=1s
  eventually prints soon cairn log read reminders
}

# Sends each command that cluster version 10 adds. Work.java causes the new takes of a queue.
erase_and_import() {
  cairn log append coupons redeemed --tag=name:cy --tag=coupon:A7
  cairn log append coupons later --tag=name:cy --at=2100-01-01T00:00Z
  cairn log redact coupons --tag=name:cy --keep-tag='coupon:*' --yes
  await_archive
  cairn log purge
  cairn log retain parcels --records=100 --wait-for-cursors
  cairn log cursor reserve parcels shipping
  printf '{"key":"%s","value":"%s"}\n' "$(printf account/cy | base64)" "$(printf '{"balance":7}' | base64)" >keys.jsonl
  cairn machine import keys.jsonl
}

# use_machine ACCOUNT: sends a command that is applied, one that is rejected, one that throws and one that stalls. Then
# lets one timer fire and another one fail.
use_machine() {
  deposit "$1" 100 --idempotency-key="first-of-$1"
  fails deposit "$1" -1 --idempotency-key="rejected-of-$1"
  fails deposit "$1" 9223372036854775807
  fails cairn submit '{"Unknown":{}}'
  fails cairn submit '{"Stall":{}}'
  eventually quietly cairn machine resume
  audit "$1"
  eventually prints "$1 100" cairn log read audits
  audit "not-$1"
  deposit "$1" 20
}

write_machine_data() {
  use_machine ana
  since 1.1.0 || return 0
  cairn machine discard-timers
  provide_machine typed
  cairn machine reload
  use_machine bob
  cairn machine retry-timers
  cairn submit '{"Charge":{"account":"ana"}}' --idempotency-key=bill
}

raise_alarm() {
  post /v3/maintenance/alarm --data '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"1"}'
  fails cairn put color none
  cairn alarm disarm
}

add_members() {
  local role=--learner
  ! since 1.1.0 || role=--spare
  cairn member add n2 --peer-urls=http://127.0.0.2:2380 $role
  start n2 spare --initial-cluster=$MEMBERS,n2=http://127.0.0.2:2380 --initial-cluster-state=existing \
    --listen-{peer-urls=http://127.0.0.2:2380,client-urls=http://127.0.0.2:2379,metrics-urls=http://127.0.0.2:2381} \
    --initial-advertise-peer-urls=http://127.0.0.2:2380 --advertise-client-urls=http://127.0.0.2:2379 \
    --state-machine=Ledger.java
  eventually quietly cairn check
  crash n2
  cairn member update n2 --peer-urls=http://127.0.0.2:2390
  ! since 1.1.0 || cairn member maintenance n1
}

write_users() {
  cairn user add root:secret
  cairn role add root
  cairn user grant-role root root
  cairn user add ana:old
  cairn user passwd ana --interactive=false <<<word
  cairn role add clerk
  cairn role grant-permission clerk readwrite --prefix desk/
  cairn role grant-permission clerk read color
  cairn role revoke-permission clerk color
  if since 2.1.0; then
    cairn role grant-permission clerk write cairn:machine/Deposit
    cairn role add cairn:backup
  fi
  cairn user grant-role ana clerk
  cairn user add guest --no-password
  cairn role add visitor
  cairn user grant-role guest visitor
  cairn user revoke-role guest visitor
  cairn role delete visitor
  cairn user delete guest
  cairn auth enable
  CAIRN_USER=root:secret cairn auth disable
  cairn auth enable
}

# Writes the data that only the Raft log and its archive contain.
write_last_part() {
  cairn put color blue
  cairn log append orders last
  ! since 2.0.0 || cairn log append user/1 moved --tag=name:ana
  deposit ana 30 --idempotency-key=last
  CAIRN_USER=ana:word cairn put desk/lamp on --lease="$(CAIRN_USER=ana:word grant 2000000000)"
  CAIRN_USER=ana:word fails cairn put color mine
}

write_everything() {
  start n1 data
  cairn put color none
  save_first_entries
  start_archive
  eventually prints '"to_revision"' cairn backup list backups -w json
  crash n1
  if since 2.0.0; then provide_machine typed; else provide_machine untyped; fi
  start n1 data --state-machine=Ledger.java
  eventually prints '"state":"running"' cairn machine status -w json
  ! since 1.1.0 || cairn idempotency-keys --retention=23h
  ! since 2.1.0 || erase_and_import
  write_keys
  write_logs
  write_machine_data
  ! since 1.1.0 || consume
  if since 2.0.0; then
    write_labelled_records
    write_delayed_appends
    run_java "$RELEASES/Work.java"
  fi
  raise_alarm
  add_members
  await_archive
  crash schedule
  write_users
  export CAIRN_USER=root:secret
  start_archive
  await_archive
  cairn backup save backups
  write_last_part
  await_archive
}

# The peer is frozen while its files are copied, so the copy is what a crash would leave.
save_files() {
  mkdir saved
  kill -STOP "${pids[n1]}"
  cp --archive data saved/
  kill -CONT "${pids[n1]}"
  cairn backup save saved/last
  await_archive
  crash schedule
  mv backups bulk first-entries saved/
  # RocksDB's info log contains local paths. The large dictionary stores the many copies of Jackson only once.
  tar --create --directory=saved --exclude='LOG*' --owner=0 --group=0 --numeric-owner . | xz -9 --threads=1 >saved.tar.xz
  mv saved.tar.xz "$RELEASES/$release.tar.xz"
}

schedule_name=()
! since 1.1.0 || schedule_name=(--name=fixture)
write_everything >/dev/null
save_files >/dev/null
say "saved $RELEASES/$release.tar.xz"
