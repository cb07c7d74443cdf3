#!/usr/bin/env bash
# Runs operator commands against three peers in a private data directory and checks the output. Needs the ports of n1 to
# n3. If etcdctl is in CAIRN_ETCD_BIN or PATH, also tests every endpoint with it.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts
find_java java

CAIRN_DATA=$(realpath "$(mktemp -d)")
export CAIRN_DATA
unset CAIRN_ENDPOINTS
cluster_runs=

clean_up() {
  local code=$?
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$CAIRN_DATA"/*.log "$CAIRN_DATA"/*.out >&2 2>/dev/null || true
    [[ -z ${schedule:-} ]] || kill "$schedule" || true
  fi
  [[ -z $cluster_runs ]] || "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$CAIRN_DATA"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$SCRIPTS/cairn" "$@"; }

endpoint() { say "127.0.0.1:$(client_port "$1")"; }

# cairn hash fails unless every member responds and all hashes are equal.
hashes_equal() {
  local table
  table=$(cairn hash -w table) && (($(grep -cE '\bn[123]\b' <<<"$table") == 3))
}

# On a busy machine the leader may be presumed dead, so allow time for an election.
leader_name() { eventually cairn leader; }

member_names() { cairn member list | cut -d, -f3 | sort | xargs; }

has_voter() { cairn member list | grep -E ", $1, .*, false\$" >/dev/null; }

announced() { cairn member list | grep -F ":$1" >/dev/null; }

# three_stop: checks that stop-cluster.sh finds and stops all three peers.
three_stop() {
  local output
  output=$("$SCRIPTS/stop-cluster.sh" 2>&1) || die "stop-cluster.sh failed: $output"
  (($(grep -cx 'n[123] stopped' <<<"$output") == 3)) || die "stop-cluster.sh should stop three: $output"
}

# ended NAME: true if the peer was removed and is not being restarted.
ended() { ! peer_pid "$1" >/dev/null && was_removed "$1"; }

find_etcdctl() {
  local dir=${CAIRN_ETCD_BIN:-}
  if [[ -n $dir ]]; then
    etcdctl=$dir/etcdctl
  else
    etcdctl=$(command -v etcdctl) || say "NOT TRIED: the endpoints with etcdctl, which is missing"
  fi
}

# The JVM would run the archived classes even if the jars have changed.
archive_ends_with_its_jars() {
  local archive=$CAIRN_DATA/archive jars=$CAIRN_DATA/jars
  mkdir "$jars"
  touch "$jars/cairn.jar"
  touch -d '1 minute' "$archive"
  is_current "$archive" "$jars" || die "an archive that is younger than the jars should be used"
  touch -d '1 minute ago' "$archive"
  ! is_current "$archive" "$jars" || die "an archive that is older than a jar must not be used"
  rm -r "$archive" "$jars"
}

# A shell script replaces java, and prints its flags. Its first run makes the class archive older than the jar, and then
# fails.
supervisor_checks_the_archive_again() {
  local home=$CAIRN_DATA/installation starts
  mkdir -p "$home"/{bin,lib}
  cp -r "$SCRIPTS" "$home"
  touch "$home/lib/cairn-server-1.jar"
  touch -d '1 minute' "$home/cairn-peer-25.aot"
  say 'JAVA_VERSION="25"' >"$home/release"
  cat >"$home/bin/java" <<'JAVA'
#!/bin/sh
echo "$*"
touch -d '1 minute ago' "$JAVA_HOME/cairn-peer-25.aot"
! mkdir "$JAVA_HOME/failed-once"
JAVA
  chmod +x "$home/bin/java"
  mapfile -t starts < <(JAVA_HOME=$home "$home/scripts/start-peer.sh" --supervise 2>/dev/null)
  [[ ${starts[0]} == *AOTCache=* ]] || die "the first start should use the archive"
  [[ ${starts[1]} != *AOTCache=* ]] || die "a restart must not use an archive that is older than a jar"
  rm -r "$home"
}

step "a class archive is not used after its jars change"
archive_ends_with_its_jars
supervisor_checks_the_archive_again

step "invalid arguments give a one-line error"
expect_failure "unknown flag" '^cairn: unknown flag: --nam; did you mean --name\?$' "$SCRIPTS/start-peer.sh" --nam=x
expect_failure "unknown peer" 'unknown peer' "$SCRIPTS/start-cluster.sh" n9
expect_failure "too many peers" 'how many peers' "$SCRIPTS/start-cluster.sh" 6
expect_failure "a flag after the number of peers" "there is no file 'none.jar'" "$SCRIPTS/start-cluster.sh" 1 --state-machine=none.jar
expect_failure "no such Java" 'JAVA_HOME is /nowhere' env JAVA_HOME=/nowhere "$SCRIPTS/start-peer.sh"

step "a purge deletes nothing that is not Cairn's"
shared=$CAIRN_DATA/shared
mkdir -p "$shared"/{n1,tls,cluster}
touch "$shared"/{n1/thesis,tls/ca.pem,cluster/notes}
expect_failure "a foreign n1" 'n1 was kept' env CAIRN_DATA="$shared" "$SCRIPTS/stop-cluster.sh" --purge
mv "$shared/n1" "$shared/elsewhere"
expect "foreign certificates" 'tls was kept' env CAIRN_DATA="$shared" "$SCRIPTS/stop-cluster.sh" --purge
ls "$shared"/{elsewhere/thesis,tls/ca.pem,cluster/notes} >/dev/null

step "three peers start, and starting them again changes nothing"
cluster_runs=yes
"$SCRIPTS/start-cluster.sh"
pids=$(cat "$CAIRN_DATA"/n?.pid)
"$SCRIPTS/start-cluster.sh" >/dev/null
[[ $(cat "$CAIRN_DATA"/n?.pid) == "$pids" ]] || die "a second start-cluster.sh must not restart anything"
expect "a full check" '^n3 +confirmed ' cairn check
expect "doctor" '^no problems found: 3 members, leader n[123], 1 may fail; the last complete check of all data was .* ago$' cairn doctor
expect_failure "busy port" 'port 2379, which n1 needs, is taken by pid [0-9]+' env CAIRN_DATA="$CAIRN_DATA/other" "$SCRIPTS/start-cluster.sh" n1

step "a start waits for the port of a peer that is still ending"
(
  # shellcheck source=../../lib/ports.sh
  source "$SCRIPTS/lib/ports.sh"
  # shellcheck disable=SC2317,SC2329 # require_free_port calls it between two looks at the port
  sleep() { "$SCRIPTS/stop-cluster.sh" n3 >/dev/null; }
  require_free_port "$(client_port n3)" n3
)

step "a listener on another address does not prevent a start"
coproc OTHER {
  exec perl -MIO::Socket::INET -le '$| = 1; $s = IO::Socket::INET->new(LocalAddr => shift, Listen => 1, ReuseAddr => 1) or die; print; <STDIN>' \
    "127.0.0.9:$(client_port n3)"
}
other=$OTHER_PID
read -r -u "${OTHER[0]}"
"$SCRIPTS/start-cluster.sh" >/dev/null
kill "$other"

step "no other user can read the data"
expect "files open to others" '^0$' wc -l < <(find "$CAIRN_DATA"/n[123] -perm /077)

step "every endpoint takes put, get and txn"
etcdctl=
find_etcdctl
for name in n1 n2 n3; do
  expect "put through $name" '^OK$' cairn --endpoints="$(endpoint "$name")" put "from-$name" "value of $name"
  expect "get through $name" "^value of $name\$" cairn --endpoints="$(endpoint "$name")" get "from-$name"
  if [[ -n $etcdctl ]]; then
    expect "etcdctl put through $name" '^OK$' "$etcdctl" --endpoints="$(endpoint "$name")" put "etcdctl-$name" 1
    expect "etcdctl get through $name" "^etcdctl-$name\$" "$etcdctl" --endpoints="$(endpoint "$name")" get --prefix etcdctl-
    expect "etcdctl txn through $name" '^SUCCESS$' "$etcdctl" --endpoints="$(endpoint "$name")" txn \
      <<<"value(\"etcdctl-$name\") = \"1\""$'\n\n'"put etcdctl-$name 2"$'\n\n\n'
  fi
done

step "the README's Java example runs"
examples=$CAIRN_HOME/ratis-app/client/target/test-classes
if [[ -d $examples ]]; then
  expect "the example" '^became the guide: true$' "$JAVA_HOME/bin/java" -cp "$examples:$CAIRN_DIST/lib/*" \
    io.cairn.client.examples.Example "$(endpoint n1)" "$(endpoint n2)" "$(endpoint n3)"
else
  say "NOT RUN: this step; the tests are not compiled"
fi

step "the leader is killed, and writing goes on"
leader=$(leader_name)
known_peer "$leader" || die "cairn leader printed '$leader'"
kill -9 "$(<"$CAIRN_DATA/$leader.pid")"
for name in n1 n2 n3; do
  [[ $name == "$leader" ]] || survivor=$name
done
expect "put after the leader died" '^OK$' cairn --endpoints="$(endpoint "$survivor")" put after-failover yes
"$SCRIPTS/start-cluster.sh" "$leader" >/dev/null
expect "get on the returned peer" '^yes$' cairn --endpoints="$(endpoint "$leader")" get after-failover

step "a snapshot, then a follower loses its data and recovers the same state"
cairn snapshot create
leader=$(leader_name)
for name in n1 n2 n3; do
  [[ $name == "$leader" ]] || follower=$name
done
"$SCRIPTS/stop-cluster.sh" "$follower" --purge >/dev/null
"$SCRIPTS/start-cluster.sh" "$follower" >/dev/null
expect "get on the wiped peer" '^yes$' cairn --endpoints="$(endpoint "$follower")" get after-failover
eventually hashes_equal

step "a stop is clean, however the directory is spelled"
CAIRN_DATA=$(realpath --relative-to=. "$CAIRN_DATA")/ three_stop
[[ -z $(compgen -G "$CAIRN_DATA/n?.pid") ]] || die "a stopped cluster leaves no pid behind"

step "two of three start while the third is down, and keep their data"
expect "a start of two" '^n2 recovered from the snapshot at entry [0-9]* and replayed ' "$SCRIPTS/start-cluster.sh" n1 n2
expect_failure "doctor" '^n3 does not respond: ' cairn doctor
"$SCRIPTS/start-cluster.sh" >/dev/null
expect "get after a restart" '^value of n2$' cairn get from-n2

step "members are not changed on behalf of a cluster that is not running"
expect_failure "a removal" 'is not running' env CAIRN_DATA="$CAIRN_DATA/other" "$SCRIPTS/stop-cluster.sh" --remove n3

step "a snapshot of every peer, the leader's last"
leader=$(leader_name)
snapshots=$(cairn snapshot create)
[[ $(tail -n 1 <<<"$snapshots") == "$leader: "* ]] || die "the leader $leader should be last: $snapshots"
(($(grep -c '; freed ' <<<"$snapshots") == 3)) || die "one line for each of three peers: $snapshots"

step "a verified backup, and an incremental one"
expect "backup save" . cairn backup save "$CAIRN_DATA/backups"
cairn put after-backup yes
expect "second backup" . cairn backup save "$CAIRN_DATA/backups"
[[ $(cairn backup list "$CAIRN_DATA/backups" -w json | grep -o '"verified"' | wc -l) == 2 ]] || die "two verified backups"
expect "backup verify" . cairn backup verify "$CAIRN_DATA/backups"

step "a continuous backup has a write that no backup has; ContinuousBackupIT does this with faults and S3"
"$SCRIPTS/cairn" backup schedule "$CAIRN_DATA/backups" --continuous >"$CAIRN_DATA/schedule.out" 2>&1 &
schedule=$!
revision=$(cairn put archived yes -w json | grep -oE '"revision":[0-9]+' | cut -d: -f2)
has_archived() { compgen -G "$CAIRN_DATA/backups/log/*/*_${revision}_*_????????.log" >/dev/null; }
eventually has_archived
kill "$schedule"
wait "$schedule" || true
schedule=
expect "the range" " $revision\$" cairn backup list "$CAIRN_DATA/backups"
printf x | tee -a "$CAIRN_DATA"/backups/log/*/*.log >/dev/null
expect_failure "a damaged file of the log" 'the archive is corrupt' cairn backup verify "$CAIRN_DATA/backups"
rm -r "$CAIRN_DATA/backups/log"
cairn backup unschedule

step "a fourth peer joins in two commands"
expect "member add" 'added to cluster' cairn member add n4 --peer-urls=http://127.0.0.1:12380
expect "the name before the start" 'unstarted, n4, ' cairn member list
"$SCRIPTS/start-cluster.sh" n4 >/dev/null
eventually has_voter n4
expect "get on the joined peer" '^yes$' cairn --endpoints="$(endpoint n4)" get after-backup

expect "bounded staleness" '^yes$' cairn --endpoints="$(endpoint n4)" get after-backup --consistency=s --max-staleness=1s
expect_failure "staleness of a linearizable read" 'requires --consistency=s' cairn get after-backup --max-staleness=1s

step "a fifth replaces a member in one command, and the replaced peer exits"
expect "plan" 'n5 is promoted' cairn member replace n3 --with n5=http://127.0.0.1:13380 --plan
cairn member replace n3 --with n5=http://127.0.0.1:13380 >"$CAIRN_DATA/replace.txt" 2>&1 &
replacing=$!
eventually announced 13380
"$SCRIPTS/start-cluster.sh" n5 >/dev/null
wait "$replacing" || die "member replace: $(<"$CAIRN_DATA/replace.txt")"
eventually ended n3
"$SCRIPTS/start-cluster.sh" n5 >/dev/null
expect "member remove" 'removed from cluster' cairn member remove n4
eventually ended n4
"$SCRIPTS/start-cluster.sh" >/dev/null
[[ $(member_names) == "n1 n2 n5" ]] || die "the members are $(member_names)"

step "the last backup becomes a new cluster"
"$SCRIPTS/stop-cluster.sh" >/dev/null
expect "backup restore" . cairn backup restore "$CAIRN_DATA/backups" --all "$CAIRN_DATA/restored" \
  --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
mv "$CAIRN_DATA"/restored/n? "$CAIRN_DATA"

step "concurrent starts start each peer once, and a stop reaches every peer"
"$SCRIPTS/start-cluster.sh" >"$CAIRN_DATA/start.txt" 2>&1 &
starting=$!
expect "the second start" ' leader ' "$SCRIPTS/start-cluster.sh"
wait "$starting" || die "the first start: $(<"$CAIRN_DATA/start.txt")"
expect "get after a restore" '^yes$' cairn get after-backup
[[ $(member_names) == "n1 n2 n3" ]] || die "the members after a restore are $(member_names)"
(($(compgen -G "$CAIRN_DATA/n?.pid" | wc -l) == 3)) || die "three pids should be on record: $(ls "$CAIRN_DATA")"
rm "$CAIRN_DATA/n2.pid"
three_stop
for name in n1 n2 n3; do
  ! any_pid "$name" >/dev/null || die "a process of $name is left"
done

step "a stopped cluster of one peer grows to three, and a peer that joined returns after losing its data"
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
"$SCRIPTS/start-cluster.sh" 1 >/dev/null
"$SCRIPTS/stop-cluster.sh" >/dev/null
ETCDCTL_ENDPOINTS=127.0.0.1:1 "$SCRIPTS/start-cluster.sh" 3 >/dev/null
[[ $(member_names) == "n1 n2 n3" ]] || die "the members after growing are $(member_names)"
"$SCRIPTS/stop-cluster.sh" n3 --purge >/dev/null
expect "a start after a wipe" '^started n3' "$SCRIPTS/start-cluster.sh"
eventually hashes_equal
say "passed"
