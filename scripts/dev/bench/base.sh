# shellcheck shell=bash
# The system "base": three peers of another commit, started by that commit's own scripts. Sourced after common.sh.

# shellcheck source=../lib/commit.sh
source "$CAIRN_HOME/scripts/dev/lib/commit.sh"

# shellcheck disable=SC2034 # for clusters.sh
readonly BASE_ENDPOINTS=127.0.0.1:27379,127.0.0.1:28379,127.0.0.1:29379
BASE_HOME=

# require_base COMMIT: sets BASE_HOME to a build of it, with a class archive like the one that this build has.
require_base() {
  local commit
  commit=$(git -C "$CAIRN_HOME" rev-parse --verify --quiet --short=8 "$1^{commit}") || die "there is no commit $1" 2
  BASE_HOME=$(build_commit "$commit")
  compgen -G "$BASE_HOME/ratis-app/target/cairn/cairn-peer-$JAVA_MAJOR.*" >/dev/null || "$BASE_HOME/scripts/prepare.sh" >&2
}

# start_base DIR ADVERTISED_HOST
start_base() {
  local i advertised=http://$2 own=http://127.0.0.1 deadline=$((SECONDS + READY_SECONDS))
  for i in 7 8 9; do
    CAIRN_LOG_FILE=$1/n$((i - 6)).log start_process "$1/n$((i - 6))" "$BASE_HOME/scripts/start-peer.sh" --name="n$i" --data-dir="$1/n$((i - 6))" \
      --listen-client-urls="$own:2${i}379" --advertise-client-urls="$own:2${i}379" --listen-metrics-urls="$own:2${i}381" \
      --listen-peer-urls="$own:2${i}380" --initial-advertise-peer-urls="$advertised:2${i}380" \
      --initial-cluster="n7=$advertised:27380,n8=$advertised:28380,n9=$advertised:29380"
  done
  for i in 7 8 9; do
    until http_ok "2${i}381" /readyz; do
      ((SECONDS < deadline)) || die "the peers of the other commit are not ready: $(tail -n 3 "$1"/*.out)"
      sleep 0.1
    done
  done
}
