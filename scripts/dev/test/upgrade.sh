#!/usr/bin/env bash
# Tests a rolling upgrade from the last release to this build, as described in docs/guides/upgrade.md. Each version
# leads the mixed cluster at some point. The test then rolls back, upgrades again and finalizes, all under write load.
# Needs ports 2379 to 2381 on loopback addresses, a built checkout, and the prerequisites of last-release.sh.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly FROM=9 TO=10
readonly PROGRAMS=$CAIRN_HOME/scripts/dev/test/upgrade
readonly MEMBERS=n1=http://127.0.1.1:2380,n2=http://127.0.1.2:2380,n3=http://127.0.1.3:2380
readonly START_SECONDS=180
export CAIRN_ENDPOINTS=127.0.1.1:2379,127.0.1.2:2379,127.0.1.3:2379
unset CAIRN_CACERT CAIRN_CERT CAIRN_KEY CAIRN_USER

require_build
find_java javac
readonly JAVA=("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "-Dlogback.configurationFile=$CAIRN_HOME/conf/logback.xml")

RELEASE=$("$CAIRN_HOME/scripts/dev/install/last-release.sh")
readonly RELEASE

work=$(realpath "$(mktemp -d)")
cd "$work"
tls=()
declare -A pid home=([release]=$RELEASE [current]=$CAIRN_DIST)

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 ./*.log >&2 || true; }
  signal=KILL stop "${!pid[@]}"
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "${home[${build:-current}]}/scripts/cairn" --command-timeout=30s --dial-timeout=30s "$@"; }

# start BUILD NAME
start() {
  local host=${scheme:-http}://127.0.1.${2#n}
  local settings=("initial-cluster=${members:-$MEMBERS}" "listen-client-urls=$host:2379" "advertise-client-urls=$host:2379"
    "listen-peer-urls=$host:2380" "initial-advertise-peer-urls=$host:2380" "listen-metrics-urls=http://127.0.1.${2#n}:2381"
    "${tls[@]}")
  rm -f "$2.log"
  "${home[$1]}/scripts/start-peer.sh" --name="$2" --data-dir="$root/$2" "${settings[@]/#/--}" >"$2.log" 2>&1 &
  pid[$2]=$!
}

# serving NAME...: waits until each peer logs that it serves clients, or logs the text in $sign if that is set.
serving() {
  local name deadline=$((SECONDS + START_SECONDS)) sign=${sign:-serves clients on}
  for name in "$@"; do
    until grep -qs "$sign" "$name.log"; do
      kill -0 "${pid[$name]}" || die "$name has ended"
      ((SECONDS < deadline)) || die "$name does not serve clients after $START_SECONDS s"
      sleep 0.5
    done
  done
}

# found BUILD: bootstraps a three-peer cluster in $root.
found() {
  local name
  for name in n1 n2 n3; do start "$1" $name; done
  serving n1 n2 n3
}

stop() {
  local name
  for name in "$@"; do
    kill -"${signal:-TERM}" "${pid[$name]}" || true
    wait "${pid[$name]}" || true
    unset "pid[$name]"
  done 2>/dev/null
}

# restart BUILD NAME...: restarts the peers with that build, one at a time.
restart() {
  local name
  for name in "${@:2}"; do
    stop "$name"
    start "$1" "$name"
    serving "$name"
  done
}

# leads NAME: makes it the leader, and writes and reads through every peer.
leads() {
  local host
  eventually quietly cairn leader transfer "$1"
  for host in ${CAIRN_ENDPOINTS//,/ }; do
    cairn --endpoints="$host" put leader "$1 for $host" >/dev/null
    expect "a read while $1 leads" "^$1 for $host$" cairn --endpoints="$host" get leader
  done
  expect "the leader" "^$1 .* leader " cairn status
}

# Takes snapshots, and succeeds if every peer has purged the start of its Raft log.
are_purged() {
  cairn snapshot create >/dev/null
  [[ $(cairn status -w json | grep -oE '"raft_log_start_index":([2-9]|[0-9]{2,})' | wc -l) == 3 ]]
}

# replace BUILD: wipes n1 and restarts it with that build, so that it needs a snapshot from another peer.
replace() {
  eventually are_purged
  stop n1
  rm -r "$root/n1"
  start "$1" n1
  serving n1
  grep -q 'installed the snapshot' n1.log || die "n1 needed no snapshot"
}

# refused NAME PATTERN: checks that the last release rejects the peer's data directory, and logs the reason.
refused() {
  start release "$1"
  eventually has_ended "$1"
  ! wait "${pid[$1]}" || die "the release ended without an error"
  unset "pid[$1]"
  grep -E -- "$2" "$1.log" | tail -n 1 || die "the release should print $2"
}

has_ended() { ! kill -0 "${pid[$1]}" 2>/dev/null; }

# Lets workers of both builds drain one queue, in which some jobs fail at first. Each job must succeed once.
share_queue() {
  local queue=jobs-$SECONDS workers=() worker
  # shellcheck disable=SC2016 # The command's shell expands the variables.
  local job='[ "$RECORD_ATTEMPT" -gt 1 ] || [ $((RECORD_POSITION % 10)) != 0 ] || exit 1; sleep 0.1; cat'
  seq 60 | cairn log append "$queue" >/dev/null
  for worker in release current; do
    build=$worker cairn log work "$queue" --name="$queue" --concurrency=2 --drain -- sh -c "$job" >"$worker.jobs" 2>"$worker-worker.log" &
    workers+=($!)
  done
  for worker in "${workers[@]}"; do wait "$worker" || die "a worker has failed"; done
  [[ $(sort -n release.jobs current.jobs) == "$(seq 60)" ]] || die "the workers of both builds did not complete each job once"
}

is_healthy() { cairn doctor 2>&1 | grep '^no problems found' >/dev/null; }

step "the last release founds a cluster, and the clients of both builds begin to write"
root=$work/peers
found release
"${JAVA[@]}" -cp "$RELEASE/ratis-app/target/cairn/lib/*" "$PROGRAMS/Load.java" "$CAIRN_ENDPOINTS" stop-load >load.log 2>&1 &
pid[load]=$!
sign='filled the log' serving load
"${JAVA[@]}" -cp "$CAIRN_DIST/lib/*" "$PROGRAMS/Bursts.java" "$CAIRN_ENDPOINTS" stop-load >bursts.log 2>&1 &
pid[bursts]=$!

step "one peer of this build, which gets a snapshot of the release; each build leads"
replace current
leads n1
expect_failure "a plan" "n3 runs a build of cluster version $FROM" cairn --endpoints=127.0.1.1:2379 upgrade finalize --plan
expect_failure "an early finalize" "nothing was finalized: n2 runs a build" cairn --endpoints=127.0.1.1:2379 upgrade finalize
expect_failure "a finalize at the release" "nothing was finalized: n2 runs a build" cairn --endpoints=127.0.1.2:2379 upgrade finalize
share_queue
build=release leads n2

step "the release's leader crashes and is upgraded; each build leads"
signal=KILL restart current n2
leads n3
build=release leads n2

step "all peers run this build, at the release's cluster version"
restart current n3
expect_failure "doctor" 'the upgrade is not finalized' cairn doctor
share_queue
expect "a plan" "^All members are ready" cairn upgrade finalize --plan
expect "the finding" 'upgrade_not_finalized"} 1' curl -s 127.0.1.1:2381/metrics

step "the check reports a missing backup, and a schedule of the release"
expect_failure "no backup" 'no backup schedule has saved a backup' cairn upgrade check
mkdir backups
expect_failure "an empty location" 'has no good backup' cairn upgrade check --backups=backups
cairn backup save backups >/dev/null
expect "a backup" '^All members are ready' cairn upgrade check --backups=backups
build=release cairn backup schedule scheduled --once >/dev/null
expect_failure "an old schedule" 'has not reported that it runs' cairn upgrade check
expect_failure "a finalize that would end the schedule" 'nothing was finalized' cairn upgrade finalize
cairn backup schedule scheduled --once >/dev/null
expect "a new schedule" '^All members are ready' cairn --endpoints=127.0.1.3:2379 upgrade check
cairn backup unschedule >/dev/null

step "back; the release joins a leader of this build, and runs on data directories of this build"
replace release
signal=KILL restart release n2
restart release n3
build=release expect "the release's comparison" . cairn hash

step "forwards again, and finalize"
restart current n1 n2 n3
expect "finalize" "^Finalized the upgrade from cluster version $FROM to cluster version $TO" cairn upgrade finalize
share_queue
expect "a second finalize" '^Nothing to finalize' cairn upgrade finalize

step "the release is refused: after a crash, on its own data, and as a new member"
signal=KILL stop n1
refused n1 "was written by a newer build|has format $TO"
start current n1
serving n1
stop n1
refused n1 "was written by a newer build|has format $TO"
rm -r "$root/n1"
refused n1 "cannot join: the cluster is at version $TO"
start current n1
serving n1

touch stop-load
wait "${pid[load]}" || die "the client saw an error"
wait "${pid[bursts]}" || die "the client of this build saw an error"
unset 'pid[load]' 'pid[bursts]'
cat load.log bursts.log
eventually is_healthy
stop n1 n2 n3

step "a backup from before the finalize stays at version $FROM, so the release can run it"
root=$work/restored
members=${MEMBERS%%,*}
cairn backup restore backups --name=n1 --data-dir="$root/n1" --initial-cluster="$members" >/dev/null
start current n1
serving n1
expect "status" " $FROM -> $TO " cairn status --wide
restart release n1
stop n1
unset members

step "a cluster with the release's certificates is upgraded; each build leads"
root=$work/secure scheme=https members=${MEMBERS//http:/https:}
build=release cairn cert ca --dir=tls >/dev/null
build=release cairn cert peer --dir=tls --hosts=127.0.1.1,127.0.1.2,127.0.1.3 >/dev/null
build=release cairn cert client app --dir=tls >/dev/null
tls=({,peer-}{cert-file=tls/peer.pem,key-file=tls/peer.key,trusted-ca-file=tls/ca.pem,client-cert-auth=true})
export CAIRN_CACERT=tls/ca.pem CAIRN_CERT=tls/app.pem CAIRN_KEY=tls/app.key
found release
restart current n1
leads n1
build=release leads n2
restart current n2 n3
expect "finalize" "^Finalized" cairn upgrade finalize
leads n3
stop n1 n2 n3

say "passed: a rolling upgrade from the last release, and from cluster version $FROM to $TO"
