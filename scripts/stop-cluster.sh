#!/usr/bin/env bash
# Stops local peers: stop-cluster.sh [NAME...] [--purge | --remove]
# Stops all peers if none is named. Each hands over leadership, takes a snapshot and exits. --purge then permanently
# deletes their data and logs. --remove does that too, after it has removed the named peers from the running cluster.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=lib/lock.sh
source "$CAIRN_HOME/scripts/lib/lock.sh"
# shellcheck source=lib/tls.sh
source "$CAIRN_HOME/scripts/lib/tls.sh"

# A clean stop hands over leadership and takes a snapshot; that has its own, shorter deadline in the peer.
readonly STOP_SECONDS=30

# A removed initial member cannot bootstrap again; it must join like any other peer.
forget_initial_member() {
  if [[ -e $CAIRN_DATA/cluster ]]; then
    tr ',' '\n' <"$CAIRN_DATA/cluster" | sed "/^$1=/d" | paste -s -d, >"$CAIRN_DATA/cluster.new"
    mv "$CAIRN_DATA/cluster.new" "$CAIRN_DATA/cluster"
  fi
}

# CAIRN_DATA may name a directory that holds other things, so only what a peer or start-cluster.sh made is deleted.
is_peer_data() {
  [[ ! -e $1 || -f $1/identity ]] || [[ -d $1 && -z $(find -H "$1" -mindepth 1 ! -name lock ! -name identity.tmp ! -name lost+found -print -quit) ]]
}

# Talks to the local peers, whatever cluster the caller's environment points to.
cairn() { env -u CAIRN_ENDPOINTS -u CAIRN_USER -u CAIRN_CACERT -u CAIRN_CERT -u CAIRN_KEY "$CAIRN_HOME/scripts/cairn" "$@"; }

# Ends the script if the cluster refuses, before any data is deleted.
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
    rm -f "$members" "$CAIRN_DATA/state-machine"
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
[[ -z $remove || ${#names[@]} -gt 0 ]] || die "--remove needs the names of the peers" 2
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
  # If no peer is left, the next start creates a new cluster.
  [[ -n $(local_peers) ]] || purge_cluster
fi
((${#stopping[@]} == 0)) && [[ -z $kept ]]
