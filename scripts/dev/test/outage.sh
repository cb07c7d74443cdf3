#!/usr/bin/env bash
# Breaks a cluster with users in the ways that docs/guides/troubleshoot.md describes, and follows the advice of the peers and of
# cairn doctor word for word. Needs root, for private mounts, and the ports 2379 to 2381 on loopback addresses.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

[[ ${1:-} == --unshared ]] || exec unshare --mount --propagation private -- "${BASH_SOURCE[0]}" --unshared

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly EXIT_REFUSED=2
readonly START_SECONDS=180
work=$(realpath "$(mktemp -d)")
cd "$work"
declare -A pid
export CAIRN_USER=root:secret
unset CAIRN_CACERT CAIRN_CERT CAIRN_KEY

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 ./*.log doctor.out >&2 || true; }
  stop "${!pid[@]}"
  umount "$work/n3" 2>/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$SCRIPTS/cairn" --command-timeout=15s --dial-timeout=15s "$@"; }

# on_network N: from now on, peer nI runs at 127.0.N.I.
on_network() {
  network=127.0.$1
  members=n1=http://$network.1:2380,n2=http://$network.2:2380,n3=http://$network.3:2380
  export CAIRN_ENDPOINTS=$network.1:2379,$network.2:2379,$network.3:2379
}

# start NAME [FLAG...]: on the data directory of that name, unless root names another parent.
start() {
  local host=${host:-$network.${1#n}}
  rm -f "$1.log"
  "$SCRIPTS/start-peer.sh" --name="$1" --data-dir="${root:-$work}/$1" --initial-cluster="$members" \
    --listen-client-urls="http://$host:2379" --advertise-client-urls="http://$host:2379" \
    --listen-peer-urls="http://$host:2380" --initial-advertise-peer-urls="http://$host:2380" \
    --listen-metrics-urls="http://$host:2381" "${@:2}" >"$1.log" 2>&1 &
  pid[$1]=$!
}

# serving NAME...: waits until these peers have opened their client ports.
serving() {
  local name deadline=$((SECONDS + START_SECONDS))
  for name in "$@"; do
    until grep -qs 'serves clients on' "$name.log"; do
      ((SECONDS < deadline)) || die "$name does not serve clients after $START_SECONDS s"
      sleep 0.5
    done
  done
}

start_all() {
  local name
  for name in n1 n2 n3; do start $name; done
  serving n1 n2 n3
}

stop() {
  local name
  for name in "$@"; do
    kill -"${signal:-KILL}" "${pid[$name]}" || true
    wait "${pid[$name]}" || true
    unset "pid[$name]"
  done 2>/dev/null
}

# refused NAME [FLAG...]: leaves the reason in NAME.log.
refused() {
  local code=0
  start "$@"
  wait "${pid[$1]}" || code=$?
  unset "pid[$1]"
  ((code == EXIT_REFUSED)) || die "$1 should refuse to start, but ended with $code"
}

# follow FILE VERB [SED-SCRIPT]: runs the first command "cairn VERB ..." that the file advises, with its placeholders filled in.
follow() {
  local command
  command=$(grep -oE "\`cairn $2[^\`]*\`" "$1" | sed -n "1{s/\`//g; ${3:-}; p}") || die "$1 does not advise cairn $2: $(<"$1")"
  eval "$command"
}

# diagnoses PATTERN: true if doctor reports it; leaves the output in doctor.out.
diagnoses() {
  cairn doctor >doctor.out 2>&1 || true
  grep -qE -- "$1" doctor.out
}

is_healthy() { diagnoses '^no problems found: 3 members, ' && cairn check >check.out 2>&1; }

step "three peers with users; the data directory of n3 is a mount point"
on_network 1
mkdir n3
mount -t tmpfs -o size=4g cairn-test n3
start_all
eventually cairn put kept yes >/dev/null 2>&1
{ cairn user add root:secret && cairn user grant-role root root && cairn auth enable; } >/dev/null

for damage in 'rm -r n3/raft' 'rm n3/identity'; do
  step "after $damage, the peer's advice brings it back"
  eventually is_healthy
  expect_failure "a reset of a running peer" 'another process uses' cairn member reset n3
  stop n3
  $damage
  refused n3
  follow n3.log 'member reset'
  start n3
  serving n3
done
eventually is_healthy
[[ -e n3/before-reset-1/identity && -d n3/before-reset-2/raft ]] || die "the old files are not kept"

step "one peer moves without notice, and says how to announce it"
stop n3
host=127.0.9.3 start n3 --initial-cluster-state=existing --initial-cluster="${members%,*}"
eventually grep -q 'but the cluster calls it at 127.0.1.3:2380' n3.log
follow n3.log 'member update'
eventually is_healthy

step "without a majority, the tools work with a password"
stop n1 n3
eventually diagnoses '^there is no leader, so writes fail; 1 of 3 members respond'
grep -q '^n1 does not respond' doctor.out || die "the doctor does not miss n1: $(<doctor.out)"
eventually grep -q 'no leader; this peer cannot reach .*127.0.1.1:2380' n2.log
expect_failure "status" '^n2 .* (follower|candidate) ' cairn status
expect_failure "endpoint status" '^http://127.0.1.2:2379, .*no leader' cairn endpoint status --cluster
expect_failure "member list" ', started, n3, ' "$SCRIPTS/cairn" member list
expect "snapshot explain" '^n2 ' cairn snapshot explain
expect_failure "a backup without a majority" 'add --allow-stale' cairn backup save backups
expect "a backup from the last peer" '^saved .*STALE' cairn backup save backups --allow-stale
if [[ -x ${CAIRN_ETCD_BIN:-}/etcdctl ]]; then
  expect "a snapshot from the last peer" '^Snapshot saved' \
    "$CAIRN_ETCD_BIN/etcdctl" --endpoints=127.0.1.2:2379 --user="$CAIRN_USER" --dial-timeout=30s snapshot save last.db
fi
expect_failure "a wrong password" 'password is invalid' cairn --user=root:wrong doctor
expect_failure "no user" 'log in with --user' env CAIRN_USER= "$SCRIPTS/cairn" doctor
expect_failure "no user for the status" 'log in with --user' env CAIRN_USER= "$SCRIPTS/cairn" status
expect_failure "a reset" 'nothing was changed' "$SCRIPTS/cairn" member reset n3
stop n2

step "all addresses change"
on_network 2
start_all
eventually diagnoses '3 of 3 members respond'
grep -q '^n1 runs at http://127.0.2.1:2380, but the cluster calls it at 127.0.1.1:2380' doctor.out || die "wrong cause: $(<doctor.out)"
eventually grep -q 'Addresses have changed' n1.log
stop n1 n2 n3
follow doctor.out 'recover commit' "s#DATA-DIR\.\.\.#n1 n2 n3#; s#NEW-ROOT#new#; s#NAME=PEER-URL,\.\.\.#$members#" >/dev/null
root=$work/new
start_all
eventually is_healthy
expect "the data" '^yes$' cairn get kept

step "two of three move, and one of them is elected"
stop n1
eventually cairn put n1 "is behind" >/dev/null 2>&1
stop n2 n3
start n1
on_network 3
for name in n2 n3; do start $name; done
serving n1
eventually diagnoses '^    run .cairn member update'
leader=$(cairn leader)
export CAIRN_ENDPOINTS=$network.${leader#n}:2379
follower=n$((5 - ${leader#n}))
eventually grep -q 'but the cluster calls it at' $follower.log
follow $follower.log 'member update'
if ! follow doctor.out 'member update'; then
  CAIRN_ENDPOINTS=$network.${follower#n}:2379
  eventually follow doctor.out 'member update'
fi
eventually is_healthy
stop n1 n2 n3

# new_cluster NAME: three peers without users, with one key in their tables.
new_cluster() {
  root=$work/$1
  export CAIRN_USER=''
  on_network 1
  start_all
  eventually cairn put kept yes >/dev/null 2>&1
  eventually is_healthy
  cairn snapshot create >/dev/null
}

# forge NAME FAMILY ROW XOR: restarts the peer with a changed row.
forge() {
  signal=TERM stop "$1"
  "$JAVA_HOME/bin/java" -cp "$CAIRN_HOME/ratis-app/target/cairn/lib/*" "$SCRIPTS/dev/test/Forge.java" "$root/$1"/store/live-* "${@:2}" 2>forge.log
  start "$1"
  serving "$1"
}

# check_ends CODE PATTERN: runs a full check, and leaves its output in check.out.
check_ends() {
  local code=0
  cairn check >check.out 2>&1 || code=$?
  if ((code != $1)) || ! grep -qE -- "$2" check.out; then die "the check ended with $code: $(<check.out)"; fi
}

is_repaired() { cairn check >check.out 2>&1 && [[ $(cairn get kept --consistency=s --endpoints="$network.${1#n}:2379" --print-value-only) == yes ]]; }

step "two peers have a bad block at once, and both repair themselves"
find_java java
new_cluster blocks
for name in n2 n3; do
  # No compaction rewrites a new table of the history, and only a check reads its properties.
  table=$(grep -al history "$root/$name"/store/live-*/*.sst)
  offset=$(grep -abo rocksdb.block.based.table "$table" | sed -n '1s/:.*//p')
  printf R | dd of="$table" bs=1 seek="$offset" conv=notrunc status=none
done
check_ends 20 '^n[23] +damaged'
for name in n2 n3; do
  eventually is_repaired $name
  grep -q 'repairing this peer' $name.log || die "$name has not repaired itself"
  diagnoses "^$name repaired corrupt data" || die "the doctor does not mention the repair of $name"
  rm -r "$root/$name/evidence"
done
expect "doctor" 'the last complete check of all data was [0-9ms]+ ago$' cairn doctor
stop n3
check_ends 21 '^n3 +absent'
stop n1 n2

for forged in 'latest kept' 'meta applied'; do
  step "a peer differs in $forged while another is down; the alarm's advice repairs it"
  new_cluster "${forged#* }"
  stop n2
  # shellcheck disable=SC2086 # two words
  forge n3 $forged 1
  [[ $forged == 'meta applied' ]] || check_ends 20 '^n3 +disputed'
  eventually diagnoses '^the alarm CORRUPT is raised'
  expect_failure "a write" 'corrupt cluster' cairn put refused yes
  [[ $(cairn alarm list 2>&1) == *'cairn doctor'* ]] || die "the list of alarms gives no advice"
  start n2
  serving n2
  check_ends 20 '^n3 +outvoted .* not repaired while'
  follow doctor.out 'alarm disarm' >/dev/null
  eventually is_repaired n3
  grep -q 'repairing this peer' n3.log || die "n3 has not repaired itself"
  cairn put accepted yes >/dev/null
  stop n1 n2 n3
done

step "all three differ; nothing is deleted, and the alarm's advice restores the right data"
new_cluster disputed
forge n2 latest kept 1
forge n3 latest kept 2
check_ends 20 '^n1 +disputed'
eventually diagnoses '^the alarm CORRUPT is raised'
! grep -q 'repairing this peer' n?.log || die "a peer was repaired without a majority"
CAIRN_ENDPOINTS='' follow doctor.out 'backup save' "s#MEMBER#$network.1:2379#; s#DIR#right#" >/dev/null
stop n1 n2 n3
root=$work/restored
cairn backup restore right --all "$root" --initial-cluster="$members" >/dev/null
start_all
eventually is_repaired n2
stop n1 n2 n3

if [[ -x ${CAIRN_ETCD_BIN:-}/etcd ]]; then
  step "on etcd's data directory, the peer's advice imports it"
  root=$work/etcd
  members=n1=http://$network.1:2380
  export CAIRN_USER='' CAIRN_ENDPOINTS=$network.1:2379
  "$CAIRN_ETCD_BIN/etcd" --data-dir="$root/n1" --listen-client-urls="http://$CAIRN_ENDPOINTS" \
    --advertise-client-urls="http://$CAIRN_ENDPOINTS" >etcd.log 2>&1 &
  pid[etcd]=$!
  eventually cairn put from etcd >/dev/null 2>&1
  signal=TERM stop etcd
  before=$(find "$root" -printf '%p %m %s %C@\n')
  refused n1 --initial-cluster-token='our cluster'
  follow n1.log 'import etcd' 's#NEW-DIR#imported/n1#' >/dev/null
  root=$work/imported start n1 --initial-cluster-token='our cluster'
  serving n1
  expect "etcd's data" '^etcd$' cairn get from
  [[ $(find "$root" -printf '%p %m %s %C@\n') == "$before" ]] || die "etcd's directory was changed"
else
  say "(no etcd here: its data directory was not tried)"
fi

say "passed: outages"
