#!/bin/bash
# Usage: check-members.sh upgrade|rollback SET DOMAIN PODS [READY]
#
# Fails if a change of the release could cost the cluster its quorum. PODS is the number of pods after the change, and
# READY is the number of pods that Kubernetes now reports as ready. The script uses only the health port, which needs
# neither a certificate nor a login, because the change may be what adds them.
set -euo pipefail

readonly TIMEOUT_SECONDS=5
# The pods that are asked for the members. One of them is ready in any cluster of up to nine voters that has a quorum.
readonly ASKED_PODS=9
readonly MEMBER='"name":"([^"]*)","voter":(true|false),"silence"(.*)'

request() {
  exec 9<>"/dev/tcp/$1/2381"
  printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2" >&9
  while IFS= read -r line <&9 || [[ -n $line ]]; do printf '%s\n' "$line"; done
}

# get HOST PATH: prints the response, and fails unless its status is 200. The image has neither curl nor timeout.
get() {
  local response=
  IFS= read -r -d '' -t "$TIMEOUT_SECONDS" response < <(request "$@" 2>/dev/null) || true
  printf '%s\n' "$response"
  [[ $response == "HTTP/1."[01]" 200"* ]]
}

is_ready() { get "$1.$domain" /readyz >/dev/null; }

# Prints the overview of the cluster from the first ready pod. A pod that is not ready may have an outdated one.
overview() {
  local i
  for ((i = 0; i < ASKED_PODS; i++)); do
    if is_ready "$set-$i" && get "$set-$i.$domain" /cluster; then return 0; fi
  done
  return 1
}

reject() {
  echo "cairn: $1"
  rejected=yes
}

# check_member NAME IS_VOTER
check_member() {
  if [[ $1 =~ ^"$set"-([0-9]+)$ ]] && ((BASH_REMATCH[1] >= pods)); then
    reject "$1 is still a member, and its pod would be deleted; first run: cairn member remove $1"
  elif [[ $event == upgrade && $2 == true ]] && ! is_ready "$1"; then
    # A rolling update waits only for the pods with higher numbers, and ignores the disruption budget. A rollback is
    # exempt, because it is the usual repair for a pod that an upgrade has broken.
    reject "the voter ${1:-that is joining} is not ready, and restarting another pod could stop the cluster"
  fi
}

main() {
  local rest name voter
  event=$1 set=$2 domain=$3 pods=$4 rejected=
  if rest=$(overview); then
    [[ $rest =~ $MEMBER ]] || reject "the response of the cluster lists no members"
    while [[ $rest =~ $MEMBER ]]; do
      name=${BASH_REMATCH[1]} voter=${BASH_REMATCH[2]} rest=${BASH_REMATCH[3]}
      check_member "$name" "$voter"
    done
  elif [[ $event == upgrade ]] && { ((${5:-0} > 0)) || get "$domain" /livez >/dev/null; }; then
    reject "no pod reports on port 2381 that it is ready, so the members are unknown"
  fi
  [[ -z $rejected ]] || echo "cairn: nothing was changed; to apply this change anyway, repeat the command with --no-hooks"
  [[ -z $rejected ]]
}

# The tests source this file.
(return 0 2>/dev/null) || main "$@"
