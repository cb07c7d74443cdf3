#!/usr/bin/env bash
# Runs the examples in docs/guides/go-and-python.md: languages.sh
# Needs Go, Python and their package registries. The cluster and the examples run in a private network namespace.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

readonly GUIDE=$CAIRN_HOME/docs/guides/go-and-python.md
require_build

if [[ -z ${LANGUAGES_WORK:-} ]]; then
  LANGUAGES_WORK=$(mktemp -d)
  export LANGUAGES_WORK
  trap 'rm -rf "$LANGUAGES_WORK"' EXIT
  (cd "$LANGUAGES_WORK" && CAIRN=$CAIRN_DIST bash -euc "$(awk '/^```/ { block = $0 == "```sh"; next } block' "$GUIDE")")
  "$CAIRN_HOME/scripts/dev/test/in-namespace.sh" languages
  exit 0
fi

export CAIRN_DATA=$LANGUAGES_WORK/data CAIRN_MEMORY_LIMIT=256MiB
trap '"$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null' EXIT
"$CAIRN_HOME/scripts/start-cluster.sh" --state-machine="$CAIRN_HOME/conf/examples/Bank.java" >/dev/null
cd "$LANGUAGES_WORK"
run_transcript "$GUIDE"
say "passed: Go and Python"
