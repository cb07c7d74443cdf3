#!/usr/bin/env bash
# Runs the shell sessions from the pages on logs and records against a cluster, and checks their output. Needs
# the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

work=$(mktemp -d)
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB PATH=$CAIRN_HOME/scripts:$PATH
unset CAIRN_ENDPOINTS

clean_up() {
  local code=$?
  stop-cluster.sh --purge >/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

# check PAGE...: runs the sessions of the pages against one new cluster.
check() {
  start-cluster.sh >/dev/null
  diff_transcript "$@"
  stop-cluster.sh --purge >/dev/null
}

check "$CAIRN_HOME"/docs/{guides,reference}/logs.md
check "$CAIRN_HOME/docs/guides/records.md"
check "$CAIRN_HOME/docs/guides/queues.md"
