# shellcheck shell=bash
# Defines the system "base", which is three peers of another commit that are started by that commit's own scripts.
# Sourced after common.sh.

# shellcheck source=../lib/commit.sh
source "$CAIRN_HOME/scripts/dev/lib/commit.sh"

# shellcheck disable=SC2034 # for clusters.sh
readonly BASE_ENDPOINTS=127.0.0.1:27379,127.0.0.1:28379,127.0.0.1:29379
BASE_HOME=

# require_base COMMIT: builds the commit and its class archive, and sets BASE_HOME to that build.
require_base() {
  local commit
  commit=$(git -C "$CAIRN_HOME" rev-parse --verify --quiet --short=8 "$1^{commit}") || die "there is no commit $1" 2
  BASE_HOME=$(build_commit "$commit")
  compgen -G "$BASE_HOME/ratis-app/target/cairn/cairn-peer-$JAVA_MAJOR.*" >/dev/null || "$BASE_HOME/scripts/prepare.sh" >&2
}
