#!/usr/bin/env bash
# Usage: start-cluster.sh [OPTION...] [N | NAME...]
#
# Starts a local cluster on the loopback interface. The script builds Cairn if necessary, starts the peers that are not
# running, waits until they are ready, and prints the cluster's status. It is safe to run repeatedly.
#
# Select the first N of the peers n1 to n5, or name the peers. The default is the members of the existing cluster, or
# three peers for a new cluster. A peer that is not yet a member is added to the running cluster.
#
# Options:
#   --state-machine=FILE  Run the state machine in this jar or .java file. Later runs remember the file.
#   --secure              Create the cluster with TLS, client certificates and authentication. The client
#                         credentials are written to data/tls.
#   --from-etcd FILE      Create the cluster from an etcd or Cairn snapshot that 'etcdctl snapshot save FILE' wrote,
#                         or from the data directory of a stopped etcd.
#   --exact               With --from-etcd, preserve revisions, so that 'scripts/cairn migrate' can follow the old
#                         cluster. By default, the revision is increased so that no revision is reused.
#   -h, --help            Print this help.
#
# Environment:
#   CAIRN_DATA            The directory for data, log and pid files (default: data/).
#   CAIRN_MEMORY_LIMIT    The memory limit of each peer, such as 256MiB.
#
# Examples:
#   scripts/start-cluster.sh        # start three peers, or restart the stopped members
#   scripts/start-cluster.sh n2     # start only n2
#   scripts/start-cluster.sh 5      # grow to five peers ('stop-cluster.sh --remove n4 n5' undoes this)
#   scripts/start-cluster.sh --state-machine=conf/examples/Bank.java
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "$(realpath -- "${BASH_SOURCE[0]}")")/lib/common.sh"
# shellcheck source=lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"
# shellcheck source=lib/peers.sh
source "$CAIRN_HOME/scripts/lib/peers.sh"
# shellcheck source=lib/lock.sh
source "$CAIRN_HOME/scripts/lib/lock.sh"

# Always connect to the local peers, even if the caller's environment points to another cluster.
unset "${!ETCDCTL_@}" CAIRN_ENDPOINTS CAIRN_USER CAIRN_CACERT CAIRN_CERT CAIRN_KEY

readonly DEFAULT_PEERS=3
readonly MAX_PEERS=5
readonly PROGRESS_SECONDS=5
# For how long to repeat a rejected addition. The leader accepts one only after the previous member has settled.
readonly ADD_SECONDS=30
readonly MACHINE_FILE=$CAIRN_DATA/state-machine
# Marks a cluster that was imported from etcd.
readonly FROM_ETCD=$CAIRN_DATA/from-etcd

# Parses the arguments. Leaves names empty if they select no peers.
read_arguments() {
  names=()
  secure=
  snapshot=
  machine=
  restore_flags=()
  local name peers=()
  while (($# > 0)); do
    case $1 in
      --secure) secure=yes ;;
      --state-machine=*) choose_machine "${1#*=}" ;;
      --state-machine)
        choose_machine "${2:-}"
        shift
        ;;
      --from-etcd)
        snapshot=${2:-}
        [[ -e $snapshot ]] || die "--from-etcd: '$snapshot' does not exist; create it with 'etcdctl snapshot save FILE'" 2
        shift
        ;;
      --exact) restore_flags=(--bump-revision=0 --no-mark-compacted) ;;
      *) peers+=("$1") ;;
    esac
    shift
  done
  set -- "${peers[@]}"
  ((${#restore_flags[@]} == 0)) || [[ -n $snapshot ]] || die "--exact requires --from-etcd FILE" 2
  case ${1:-} in
    -h | --help)
      help_of "${BASH_SOURCE[0]}"
      exit 0
      ;;
    '') (($# <= 1)) || die "an argument is empty; specify how many peers, or their names ($LOCAL_PEERS)" 2 ;;
    [0-9]*) first_peers "$1" "$#" ;;
    *)
      for name in "$@"; do
        known_peer "$name" || die "unknown peer '$name'; local peers are $LOCAL_PEERS" 2
        [[ " ${names[*]} " == *" $name "* ]] || names+=("$name")
      done
      ;;
  esac
}

choose_machine() {
  [[ -f $1 || $1 != [\~\$]* ]] || die "--state-machine: ~ and variables are not expanded in '$1'; write the full path" 2
  [[ -f $1 ]] || die "--state-machine: there is no file '$1'" 2
  machine=$(realpath --no-symlinks -- "$1")
}

# Sets machine_flags from the arguments, or else from the last successful run that had a state machine.
select_machine() {
  local name
  if [[ -z $machine ]]; then
    [[ ! -r $MACHINE_FILE ]] || machine=$(<"$MACHINE_FILE")
    # Drop a remembered file that no longer exists, because a wiped or new peer would fail to start with it. The cluster
    # has its own copy of the code.
    [[ -f $machine ]] || machine=
  else
    for name in "${names[@]}"; do
      [[ " ${missing[*]} " == *" $name "* ]] \
        || warn "$name is already running and keeps its state machine; to change it, run 'scripts/stop-cluster.sh $name' and repeat this command"
    done
  fi
  machine_flags=(${machine:+"--state-machine=$machine"})
}

first_peers() {
  local count=$1 words=$2
  if ((words > 1)) || ! [[ $count =~ ^[1-9]$ ]] || ((count > MAX_PEERS)); then
    die "specify how many peers (1 to $MAX_PEERS), or their names ($LOCAL_PEERS)" 2
  fi
  local all
  read -r -a all <<<"$LOCAL_PEERS"
  names=("${all[@]:0:count}")
}

# If the arguments selected no peers, sets names to the members of the existing cluster, if any.
default_peers() {
  ((${#names[@]} == 0)) || return 0
  mapfile -t names < <(local_members)
  ((${#names[@]} > 0)) || first_peers "$DEFAULT_PEERS" 1
}

is_initial_member() { initial_members | grep -x "$1" >/dev/null; }

# Prints the cluster's local peers, one per line: initial members and those that joined, except removed ones.
local_members() {
  local name
  [[ -e $INITIAL_CLUSTER ]] || return 0
  for name in $LOCAL_PEERS; do
    if { is_initial_member "$name" || [[ -d $CAIRN_DATA/$name ]]; } && ! was_removed "$name"; then
      printf '%s\n' "$name"
    fi
  done
}

peer_url() { local_url "$(peer_port "$1")"; }

bootstrap_cluster() {
  if [[ -e $INITIAL_CLUSTER ]]; then
    [[ -z $snapshot ]] || die "$CAIRN_DATA already contains a cluster; to create another one, run: \
scripts/stop-cluster.sh && CAIRN_DATA=DIR scripts/start-cluster.sh --from-etcd $(printf %q "$snapshot")${restore_flags[*]:+ --exact}" 2
    [[ -z $secure ]] || is_secure || die "the cluster in $CAIRN_DATA was created without TLS; to create another one, run: \
scripts/stop-cluster.sh && CAIRN_DATA=DIR scripts/start-cluster.sh --secure" 2
    return
  fi
  local made=
  if [[ -n $secure ]] && ! is_secure; then
    make_certificates
    made=yes
  fi
  if [[ -n $snapshot ]]; then
    restore_snapshot || {
      local code=$?
      # Otherwise the next run would create a TLS cluster even without --secure.
      [[ -z $made ]] || rm -rf "$TLS"
      exit "$code"
    }
    touch "$FROM_ETCD"
  fi
  pairs "${names[@]}" >"$INITIAL_CLUSTER.new"
  mv "$INITIAL_CLUSTER.new" "$INITIAL_CLUSTER"
}

restore_snapshot() {
  "$CAIRN_HOME/scripts/cairn" import etcd "$snapshot" --all "$CAIRN_DATA" --initial-cluster "$(pairs "${names[@]}")" \
    "${restore_flags[@]}" -w table
}

# pairs NAME...: prints them in --initial-cluster format.
pairs() {
  local name pairs=()
  for name in "$@"; do
    pairs+=("$name=$(peer_url "$name")")
  done
  (IFS=, && printf '%s\n' "${pairs[*]}")
}

# add_member NAME: adds the peer to the running cluster, unless it was already added manually.
add_member() {
  local url members failure deadline=$((SECONDS + ADD_SECONDS))
  url=$(peer_url "$1")
  members=$(is_running && "$CAIRN_HOME/scripts/cairn" member list 2>/dev/null) \
    || die "$1 cannot join the cluster in $CAIRN_DATA, which does not respond; start the cluster first with scripts/start-cluster.sh" 2
  [[ $members != *"$url"* ]] || return 0
  until failure=$("$CAIRN_HOME/scripts/cairn" member add "$1" --peer-urls="$url" 2>&1); do
    # An addition that timed out may have succeeded.
    [[ $("$CAIRN_HOME/scripts/cairn" member list 2>/dev/null) != *"$url"* ]] || break
    ((SECONDS < deadline)) || die "cannot add $1 to the cluster: $failure"
    sleep 1
  done
  say "added $1 to the cluster"
}

# start_peers NAME...: starts those that are not running, releases the lock, and waits until all are ready.
start_peers() {
  local name stopped=()
  for name in "$@"; do
    peer_pid "$name" >/dev/null || stopped+=("$name")
  done
  for name in "${stopped[@]}"; do
    initial_cluster "$name"
    start_peer "$name" "${cluster_flags[@]}" "${machine_flags[@]}"
  done
  for name in "${stopped[@]}"; do
    await_process "$name"
    say "started $name, client port $(client_port "$name"), log ${CAIRN_DATA/#"$PWD"\//}/$name.log"
  done
  # Every peer now has a valid pid. Release the lock, because these peers may be waiting for a peer that another run of
  # this script has yet to start.
  release_lock
  wait_until_ready "$@"
}

# join_cluster NAME: a member that has not started yet counts against the majority, so peers must join one at a time.
join_cluster() {
  acquire_lock
  peer_pid "$1" >/dev/null || add_member "$1"
  start_peers "$1"
}

# Prints the local peers that joined later and have lost their data. Only the cluster knows that they are members.
wiped_joiners() {
  local name members
  members=$("$CAIRN_HOME/scripts/cairn" member list 2>/dev/null) || return 0
  for name in $LOCAL_PEERS; do
    if [[ $members == *", $name, $(peer_url "$name"),"* && ! -d $CAIRN_DATA/$name ]]; then
      say "$name"
    fi
  done
}

# require_free_ports NAME
require_free_ports() {
  local port
  for port in "$(client_port "$1")" "$(peer_port "$1")" "$(http_port "$1")"; do
    require_free_port "$port" "$1"
  done
}

# Succeeds if the peer's data directory does not belong to a cluster yet, but other members are already running. Such a
# peer must join instead of bootstrapping, because it may have been removed and added again.
returns_empty() {
  local name
  [[ ! -e $CAIRN_DATA/$1/identity ]] || grep -qx phase=NEW "$CAIRN_DATA/$1/identity" || return 1
  for name in $(local_members); do
    if [[ " ${missing[*]} " != *" $name "* ]] && peer_pid "$name" >/dev/null && grep -qsx phase=STARTED "$CAIRN_DATA/$name/identity"; then
      return 0
    fi
  done
  return 1
}

# Sets cluster_flags: an initial member bootstraps the cluster or restarts; any other peer joins through the local peers.
initial_cluster() {
  if is_initial_member "$1" && ! returns_empty "$1"; then
    cluster_flags=(--initial-cluster="$(<"$INITIAL_CLUSTER")")
    return
  fi
  local name others=()
  for name in $(local_members); do
    [[ $name == "$1" ]] || others+=("$name")
  done
  cluster_flags=(--initial-cluster-state=existing --initial-cluster="$(pairs "${others[@]}")")
}

# wait_until_ready NAME...
wait_until_ready() {
  local began=$SECONDS reported=$SECONDS name waiting
  while true; do
    waiting=()
    for name in "$@"; do
      http_ok "$(http_port "$name")" '/readyz?exclude=non_learner' || waiting+=("$name")
    done
    ((${#waiting[@]} > 0)) || return 0
    for name in "${waiting[@]}"; do
      peer_pid "$name" >/dev/null || fail_start "$name"
    done
    if ((SECONDS - began >= READY_SECONDS)); then
      die "not ready after $READY_SECONDS s: ${waiting[*]}; a peer needs a majority of $(local_members | xargs), see $CAIRN_DATA/${waiting[0]}.log"
    fi
    if ((SECONDS - reported >= PROGRESS_SECONDS)); then
      say "waiting for ${waiting[*]} ($((SECONDS - began)) s of at most $READY_SECONDS s) ..."
      reported=$SECONDS
    fi
    sleep 0.2
  done
}

# Prints the log line in which each newly started peer reports how it recovered its data.
print_recoveries() {
  local name
  for name in "${missing[@]}"; do
    sed -n "s/.* \(recovered .* and replayed .*\)/$name \1/p" "$CAIRN_DATA/$name.log" | tail -n 1
  done
}

print_next_steps() {
  local first=${names[0]} dir
  printf -v dir '%q' "${CAIRN_DATA/#"$PWD"\//}"
  if is_secure; then
    print_secure_next_steps
    return
  fi
  cat <<TEXT

Try:
  scripts/cairn log append orders pizza
  scripts/cairn log read orders
  scripts/cairn snapshot create
  kill -9 \$(cat $dir/\$(scripts/cairn leader).pid)     # then scripts/start-cluster.sh again
  etcdctl --endpoints=127.0.0.1:$(client_port "$first") put greeting hello     # every etcd v3 client works
  scripts/stop-cluster.sh
TEXT
}

print_secure_next_steps() {
  cat <<TEXT

Try (your client certificate authenticates you as root):
  scripts/cairn put greeting hello       # finds the certificates automatically
  etcdctl --endpoints=https://127.0.0.1:$(client_port "$first") --cacert=$dir/tls/ca.pem \\
    --cert=$dir/tls/client.pem --key=$dir/tls/client.key get greeting
Add a user with fewer permissions, and a certificate without a user name for clients that log in:
  scripts/cairn role add app && scripts/cairn role grant-permission app readwrite --prefix /app/
  scripts/cairn user add alice && scripts/cairn user grant-role alice app
  scripts/cairn cert client app --dir=$dir/tls
  scripts/cairn --cert=$dir/tls/app.pem --key=$dir/tls/app.key --user=alice put /app/greeting hello
More: docs/guides/security.md
  scripts/stop-cluster.sh
TEXT
  [[ ! -e $TLS/root.password ]] || say "The password of root is in $dir/tls/root.password."
}

# Class archives are specific to one build and one Java version. Without them, startup is only slower.
prepare_peers() {
  class_archives
  if [[ -w $CAIRN_DIST ]] && ! is_current "$PEER_ARCHIVE"; then
    "$CAIRN_HOME/scripts/prepare.sh" --quick 8>&- || true
  fi
}

read_arguments "$@"
mkdir -p "$CAIRN_DATA" || die "cannot create $CAIRN_DATA; set CAIRN_DATA to a directory that you can write"
acquire_lock
selected=${#names[@]}
default_peers
build_if_needed
require_build
find_java java
missing=()
for name in "${names[@]}"; do
  peer_pid "$name" >/dev/null || missing+=("$name")
done
for name in "${missing[@]}"; do
  require_free_ports "$name"
done
select_machine
existed=
[[ ! -e $INITIAL_CLUSTER ]] || existed=yes
bootstrap_cluster
# Like etcd, an imported cluster keeps all history, unless the environment says otherwise.
[[ ! -e $FROM_ETCD ]] || export ETCD_AUTO_COMPACTION_RETENTION=${ETCD_AUTO_COMPACTION_RETENTION:-0}
prepare_peers
known=()
joiners=()
for name in "${names[@]}"; do
  if is_initial_member "$name" || [[ -d $CAIRN_DATA/$name ]]; then known+=("$name"); else joiners+=("$name"); fi
done
share_memory $(($(local_members | wc -l) + ${#joiners[@]}))
start_peers "${known[@]}"
if [[ -n $existed ]] && ((selected == 0)); then
  for name in $(wiped_joiners); do
    require_free_ports "$name"
    joiners+=("$name")
  done
fi
for name in "${joiners[@]}"; do
  join_cluster "$name"
done
[[ -z $existed ]] || print_recoveries
[[ -z $machine ]] || printf '%s\n' "$machine" >"$MACHINE_FILE"
! is_secure || enable_users
# Status may fail because another peer is down. The peers started here were confirmed ready above.
"$CAIRN_HOME/scripts/cairn" status -w table || [[ -z $snapshot ]] || say "If the snapshot has authentication enabled, log in to see the status: scripts/cairn --user=NAME status"
[[ -n $existed ]] || print_next_steps
