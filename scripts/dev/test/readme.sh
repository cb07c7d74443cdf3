#!/usr/bin/env bash
# Runs the commands of the README's tour, or of another page, and compares their output: readme.sh [PAGE]
# They run in an unpacked distribution, which tests the archive too, and never as root. Needs the ports of n1 to n5.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

readonly PAGE=${1:-README.md}

archives=("$CAIRN_HOME"/ratis-app/target/cairn-*.tar.gz)
[[ -e ${archives[0]} ]] || die "no distribution to try; build it: mvn -q -DskipTests package"
dir=$(mktemp -d)
unset CAIRN_DATA CAIRN_ENDPOINTS
# This is the lowest memory limit that a peer accepts.
export CAIRN_MEMORY_LIMIT=256MiB

clean_up() {
  local code=$?
  local unpacked
  for unpacked in "$dir"/cairn-*/; do
    chmod u+w "$unpacked"
    "$unpacked/scripts/stop-cluster.sh" --purge >/dev/null || true
  done
  rm -rf "$dir"
  exit "$code"
}
trap clean_up EXIT

tar -xzf "${archives[-1]}" -C "$dir"
cd "$dir"/cairn-*/
! find . -name '*-tests.jar' -o -name 'cairn-testkit*' -o -name 'cairn-chaos*' -o -name 'cairn-explorer*' -o -name 'junit*' -o -path ./scripts/dev | grep . \
  || die "the distribution contains test tooling"
# The tour runs on every push. In a read-only installation, its first start skips the class archives, which take over a
# minute to create. The tutorial covers a writable installation.
if [[ $PAGE == README.md ]]; then
  mkdir data
  chmod a-w .
fi
if ((EUID == 0)); then
  chown -R nobody: "$dir"
  as_user=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups env HOME="$dir")
fi
run_transcript "$CAIRN_HOME/$PAGE"
say "passed: every command of $PAGE"
