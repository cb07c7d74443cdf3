#!/usr/bin/env bash
# Usage: stop-cluster.sh [NAME...] [--purge | --remove]
#
# Stops the named local peers, or all of them. Each peer transfers leadership if it is the leader, takes a snapshot and
# exits.
#
# Options:
#   --purge     Also delete the peers' data and log files permanently.
#   --remove    Remove the named peers from the running cluster, then stop and purge them.
#   -h, --help  Print this help.
#
# Environment:
#   CAIRN_DATA  The directory that start-cluster.sh used (default: data/).
#
# Examples:
#   scripts/stop-cluster.sh                   # stop all peers and keep their data
#   scripts/stop-cluster.sh --purge           # delete the whole cluster
#   scripts/stop-cluster.sh --remove n4 n5    # shrink the cluster from five peers to three
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "$(realpath -- "${BASH_SOURCE[0]}")")/lib/common.sh"
# shellcheck source=lib/lock.sh
source "$CAIRN_HOME/scripts/lib/lock.sh"
# shellcheck source=lib/tls.sh
source "$CAIRN_HOME/scripts/lib/tls.sh"

# A graceful shutdown transfers leadership and takes a snapshot. The peer has its own, shorter deadline for that.
readonly STOP_SECONDS=30

# A removed initial member cannot bootstrap again; it must join like any other peer.
forget_initial_member() {
  if [[ -e $CAIRN_DATA/cluster ]]; then
    tr ',' '\n' <"$CAIRN_DATA/cluster" | sed "/^$1=/d" | paste -s -d, >"$CAIRN_DATA/cluster.new"
    mv "$CAIRN_DATA/cluster.new" "$CAIRN_DATA/cluster"
  fi
}

# Succeeds if the directory is safe to delete. CAIRN_DATA may contain unrelated files, so only those that a peer or
# start-cluster.sh created are deleted.
is_peer_data() {
  [[ ! -e $1 || -f $1/identity ]] || [[ -d $1 && -z $(find -H "$1" -mindepth 1 ! -name lock ! -name identity.tmp ! -name lost+found -print -quit) ]]
}

# Runs the CLI against the local peers, even if the caller's environment points to another cluster.
cairn() (
  unset "${!ETCDCTL_@}" CAIRN_ENDPOINTS CAIRN_USER CAIRN_CACERT CAIRN_CERT CAIRN_KEY
  "$CAIRN_HOME/scripts/cairn" "$@"
)

# Removes the named peers from the cluster. If the cluster rejects that, the script exits before it deletes any data.
remove_members() {
  local name members
  is_running || die "the cluster in $CAIRN_DATA is not running, so no member can be removed" 2
  members=$(cairn member list)
  for name in "${names[@]}"; do
    if [[ $members == *", $name, "* ]]; then
      cairn member remove "$name" >/dev/null
      say "removed $name from the cluster"
    fi
    forget_initial_member "$name"
  done
}

purge_cluster() {
  local members=$CAIRN_DATA/cluster
  if [[ -f $members ]] && ! grep -qvE '^(n[0-9]=[^,]+,?)*$' "$members"; then
    rm -f "$members" "$CAIRN_DATA"/{state-machine,from-etcd}
  fi
  if [[ -e $TLS/$GENERATED ]]; then
    rm -rf "$TLS"
    say "the certificates in $TLS were purged"
  elif is_secure; then
    say "$TLS was kept, because start-cluster.sh did not create it; the next cluster will use these certificates"
  fi
}

purge=
remove=
kept=
names=()
for word in "$@"; do
  case $word in
    --purge) purge=yes ;;
    --remove) purge=yes remove=yes ;;
    -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
    -*) die "unknown flag $word; usage: stop-cluster.sh [NAME...] [--purge | --remove]" 2 ;;
    *)
      known_peer "$word" || die "unknown peer '$word'; local peers are $LOCAL_PEERS" 2
      names+=("$word")
      ;;
  esac
done
[[ -z $remove || ${#names[@]} -gt 0 ]] || die "--remove requires the names of the peers to remove" 2
[[ ! -d $CAIRN_DATA ]] || acquire_lock
[[ -z $remove ]] || remove_members
if ((${#names[@]} == 0)); then
  mapfile -t names < <(local_peers)
fi

declare -A stopping=()
# --purge deletes the data next, so find any process using it, even without a recorded pid.
for name in "${names[@]}"; do
  if pid=$(peer_pid "$name" || any_pid "$name"); then
    stop_peer "$name" "$pid"
    stopping[$name]=$pid
  else
    rm -f "$CAIRN_DATA/$name.pid"
    [[ -n $remove ]] || say "$name was not running"
  fi
done

# A peer has stopped once no process uses its data directory, including its supervisor script.
deadline=$((SECONDS + STOP_SECONDS))
while ((${#stopping[@]} > 0 && SECONDS < deadline)); do
  for name in "${!stopping[@]}"; do
    if ! pid=$(any_pid "$name"); then
      rm -f "$CAIRN_DATA/$name.pid"
      [[ -n $remove ]] || say "$name stopped"
      unset "stopping[$name]"
    elif ! belongs_to_peer "${stopping[$name]}" "$name"; then
      # The signalled process has exited, but another one uses the directory and may have missed the signal.
      stop_peer "$name" "$pid"
      stopping[$name]=$pid
    fi
  done
  ((${#stopping[@]} == 0)) || sleep 0.1
done
for name in "${!stopping[@]}"; do
  warn "$name (pid ${stopping[$name]}) did not stop within $STOP_SECONDS s and is still running; see $CAIRN_DATA/$name.log"
done

if [[ -n $purge ]]; then
  for name in "${names[@]}"; do
    if ! is_peer_data "$CAIRN_DATA/$name"; then
      warn "$CAIRN_DATA/$name was kept: it has no identity file, so it may not be the data of a Cairn peer"
      kept=yes
    elif [[ -z ${stopping[$name]:-} ]]; then
      # A manually started peer may not have its data directory in its arguments.
      user=$(find /proc/[0-9]*/fd -lname "$CAIRN_DATA/$name/*" -print -quit 2>/dev/null | cut -d/ -f3) || true
      [[ -z $user ]] || die "process $user still uses $CAIRN_DATA/$name; stop it first"
      ! was_removed "$name" || forget_initial_member "$name"
      rm -rf "${CAIRN_DATA:?}/$name" "$CAIRN_DATA/$name.pid" "$CAIRN_DATA/$name.out" "$CAIRN_DATA/$name.log"{,.1,.2,.3,.4}
      say "$name purged"
    fi
  done
  # If no peer is left, the next run of start-cluster.sh creates a new cluster.
  [[ -n $(local_peers) ]] || purge_cluster
fi
((${#stopping[@]} == 0)) && [[ -z $kept ]]
