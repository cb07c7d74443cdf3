#!/usr/bin/env bash
# Checks that this build can read the files of each release in formats/: formats.sh [--save]
# It starts a peer on each data directory, and restores each backup. With --save, it first adds this build's files,
# which is done once per release. Needs the ports of n1.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

readonly RELEASES=$CAIRN_HOME/scripts/dev/test/formats MEMBERS=n1=http://127.0.0.1:2380
export CAIRN_MEMORY_LIMIT=256MiB CAIRN_DISK_RESERVE_BYTES=0
# These peers are too short-lived for the optimizing compiler.
export CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1
unset CAIRN_ENDPOINTS CAIRN_CACERT CAIRN_CERT CAIRN_KEY CAIRN_USER

require_build
work=$(realpath "$(mktemp -d)")
cd "$work"
pid='' schedule=''

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of the peer's log:"; tail -n 20 peer.log >&2 || true; }
  [[ -z $schedule ]] || kill "$schedule" || true
  crash
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$CAIRN_HOME/scripts/cairn" --endpoints=127.0.0.1:2379 --command-timeout=30s --dial-timeout=30s "$@"; }

# start DIRECTORY FLAG...
start() {
  "$CAIRN_HOME/scripts/start-peer.sh" --name=n1 --data-dir="$1" --initial-cluster=$MEMBERS --bcrypt-cost=4 "${@:2}" >peer.log 2>&1 &
  pid=$!
  eventually grep -q 'serves clients on' peer.log
}

crash() {
  [[ -z $pid ]] || { kill -KILL "$pid" && wait "$pid" 2>/dev/null; } || true
  pid=
}

# Writes the data that the snapshot and the backup contain. The long record is stored in a blob file.
write_first_part() {
  cairn put color red
  cairn put leased yes --lease="$(cairn lease grant 2000000000 | cut -d' ' -f2)"
  cairn log append orders first "$(printf 'long%2000s' '')"
  # Version 1.1 stored a large incompressible record in a record file.
  { head -c 140000 /dev/urandom | tr -d '\n\r' && echo; } >bulk
  cairn log append bulk <./bulk
  cairn log retain orders --records=100
  cairn log read orders --cursor=billing --limit=1
  cairn submit 100
  cairn user add ana:word
  cairn user add root:secret
  cairn role add root
  cairn user grant-role root root
  cairn auth enable
}

# Writes the data that only the Raft log and its archive contain.
write_second_part() {
  cairn put color blue
  cairn log append orders last
  cairn submit 50
}

archive_is_current() {
  [[ $(cairn backup list backups -w json) == *"\"to_revision\":$1"* ]]
}

save() {
  local version
  version=$("$CAIRN_HOME/scripts/start-peer.sh" --version | sed 's/^cairn //; s/+.*//')
  [[ ! -e $RELEASES/$version.tar.gz ]] || die "the files of $version are saved already"
  find_java javac
  "$JAVA_HOME/bin/javac" --release 17 -cp "$CAIRN_DIST/lib/*" -d classes "$RELEASES/Sum.java"
  "$JAVA_HOME/bin/jar" cf sum.jar -C classes .
  start data --state-machine=sum.jar
  eventually quietly cairn submit 0
  write_first_part >/dev/null
  local -x CAIRN_USER=root:secret
  cairn snapshot create >/dev/null
  "$CAIRN_HOME/scripts/cairn" --endpoints=127.0.0.1:2379 backup schedule backups --name=fixture --continuous >schedule.log 2>&1 &
  schedule=$!
  eventually archive_is_current ''
  write_second_part >/dev/null
  eventually archive_is_current "$(cairn put end '' -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')"
  kill "$schedule"
  wait "$schedule" || true
  schedule=
  crash
  # Exclude RocksDB's info log, which contains local paths.
  tar --create --gzip --exclude=LOG --owner=0 --group=0 --numeric-owner --file="$RELEASES/$version.tar.gz" data backups bulk
}

# Creates the command line's class archive unless prepare.sh has, which speeds up each of the following commands.
archive_classes() {
  find_java java
  class_archives
  is_current "$CLI_ARCHIVE" || CAIRN_SAVE_CLASSES=$CLI_ARCHIVE quietly cairn get color || true
}

has_all_data() {
  local -x CAIRN_USER=root:secret
  archive_classes
  expect "a key" '^blue$' cairn get color
  expect "a leased key" '"lease":"[0-9a-f]+"' cairn get leased -w json
  expect "a log, from its cursor on" '^long +,last$' eval 'cairn log read orders --cursor=billing | paste -sd ,'
  [[ ! -e bulk ]] || cairn log read bulk | cmp - ./bulk || die "the large record differs"
  expect "the machine" '^151$' cairn submit 1
  expect "a timer" '^2100-.*later$' cairn machine timers
  CAIRN_USER=ana:word expect_failure "a user's permissions" 'permission denied' cairn get color
}

[[ ${1:-} != --save ]] || save
for release in "$RELEASES"/*.tar.gz; do
  step "the data directory and the backup of $(basename "$release" .tar.gz)"
  rm -rf data backups bulk restored
  tar --extract --file="$release"
  start data
  has_all_data
  ! compgen -G 'data/store/live-*/*.records' || die "a record file was not converted"
  crash
  cairn backup restore backups --run-code --name=n1 --data-dir=restored --initial-cluster=$MEMBERS &>peer.log
  start restored
  has_all_data
  crash
done
say "passed: the formats of all releases"
