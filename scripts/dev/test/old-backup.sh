#!/usr/bin/env bash
# Moves the data of an unreleased build to this one, as docs/guides/upgrade.md#data-of-unreleased-builds says.
# Needs the ports of n1, and the git history.
#   OLD_BUILD  a built checkout of that build; by default one is built in target/
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/commit.sh
source "$CAIRN_HOME/scripts/dev/lib/commit.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"
# shellcheck source=bank.sh
source "$CAIRN_HOME/scripts/dev/test/bank.sh"

readonly OLD_COMMIT=c411109d
readonly MEMBERS=n1=http://127.0.0.1:2380
export CAIRN_MEMORY_LIMIT=256MiB
unset CAIRN_ENDPOINTS CAIRN_CACERT CAIRN_CERT CAIRN_KEY CAIRN_USER

require_build
OLD=${OLD_BUILD:-$(build_commit "$OLD_COMMIT")}
readonly OLD

work=$(realpath "$(mktemp -d)")
cd "$work"
pid=

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of the peer's log:"; tail -n 20 peer.log >&2 || true; }
  stop
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

# Both use the build in home.
cairn() { "$home/scripts/cairn" --endpoints=127.0.0.1:2379 --command-timeout=30s --dial-timeout=30s "$@"; }
peer() { exec "$home/scripts/start-peer.sh" --name=n1 --data-dir="$work/$1" --initial-cluster=$MEMBERS --state-machine="$work/bank.jar"; }

# start DIRECTORY
start() {
  peer "$1" >peer.log 2>&1 &
  pid=$!
  eventually grep -q 'serves clients on' peer.log
}

stop() {
  [[ -z $pid ]] || { kill "$pid" && wait "$pid"; } || true
  pid=
}

refused() (peer "$1")

checksums() { find "$1" -type f -exec sha256sum {} + | sort; }

# has_all_data: what the old build was given.
has_all_data() {
  local -x CAIRN_USER=root:secret
  expect "a key" '^blue$' cairn get color
  expect "a log" 'second' cairn log read orders
  expect "the machine" '100' cairn query 'balance ana'
  expect "a user" '^ana$' cairn user list
  CAIRN_USER=ana:word expect_failure "her permissions" 'permission denied' cairn get color
}

step "the old build gets keys, a log, users and a state machine, and saves backups"
home=$OLD
bank_jar bank.jar "$OLD"
start old
cairn put color blue >/dev/null
cairn log append orders first second >/dev/null
cairn submit 'deposit ana 100' >/dev/null
for user in ana:word root:secret; do
  cairn user add "$user" >/dev/null
done
cairn role add root >/dev/null
cairn user grant-role root root >/dev/null
cairn auth enable >/dev/null
has_all_data
cairn --user=root:secret backup save backups >/dev/null
stop

step "this build refuses its directory in one line, and changes nothing"
home=$CAIRN_HOME
before=$(checksums old)
expect_failure "a start" 'unreleased build; nothing was changed.*cairn backup restore' refused old
expect_failure "a recovery" 'unreleased build; nothing was changed' cairn recover inspect old
[[ $(checksums old) == "$before" ]] || die "the old directory has changed"

step "it verifies and restores the backup, and goes on from there"
cairn backup verify backups >/dev/null
cairn backup restore backups --name=n1 --data-dir="$work/new" --initial-cluster=$MEMBERS >/dev/null
start new
has_all_data
export CAIRN_USER=root:secret
expect "a command" '150' cairn submit 'deposit ana 50'
cairn log append orders third >/dev/null
cairn check >/dev/null

say "passed: the backup of $OLD_COMMIT"
