#!/usr/bin/env bash
# Runs an etcd member in place of a peer, for chaos.sh --system etcd: takes peer flags, execs the etcd in CONTROL_BIN.
set -euo pipefail

flags=()
name=
peer_url=
members=
state=new
for flag in "$@"; do
  value=${flag#*=}
  case $flag in
    --listen-client-urls=*) flags+=("$flag" "--advertise-client-urls=$value") ;;
    --listen-peer-urls=*) peer_url=$value ;;
    --name=*) name=$value ;;
    --initial-cluster=*) members=$value ;;
    --initial-cluster-state=*) state=$value ;;
    --snapshot-entries=*) flags+=("--snapshot-count=$value") ;;
    --data-dir=* | --listen-metrics-urls=*) flags+=("$flag") ;;
    *) ;; # Cairn-only flags
  esac
done
# A joining Cairn peer is given only the other members, but etcd must also find itself in the list.
[[ ",$members" == *",$name="* ]] || members+=",$name=$peer_url"
# Same election timeout as a Cairn peer.
exec "$CONTROL_BIN/etcd" --name="$name" --listen-peer-urls="$peer_url" --initial-advertise-peer-urls="$peer_url" \
  --initial-cluster="$members" --initial-cluster-state="$state" --election-timeout=1000 --logger=zap --log-level=warn "${flags[@]}"
