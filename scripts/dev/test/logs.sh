#!/usr/bin/env bash
# Runs the shell sessions of docs/guides/logs.md against a cluster, and compares their output. Needs the ports of n1 to n3.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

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

masked() {
  sed -E 's/"time_ms":"[0-9]{13}"/"time_ms":TIME/g; s/"cluster_id":"[0-9]+"/"cluster_id":ID/'
}

awk '/^```/ { block = $0 == "```console"; next } block' "$CAIRN_HOME/docs/guides/logs.md" >"$work/expected"
mapfile -t commands < <(sed -n 's/^\$ //p' "$work/expected")
((${#commands[@]} > 0)) || die "docs/guides/logs.md has no console block"

start-cluster.sh >/dev/null
for command in "${commands[@]}"; do
  printf '$ %s\n' "$command"
  # Adds the line end that curl's output lacks, and drops the empty line that ends a server-sent event.
  timeout 60 bash -c "$command" 2>&1 </dev/null | awk '!(event && $0 == "") { print } { event = /^data: / }' || true
done >"$work/actual"
diff -u <(masked <"$work/expected") <(masked <"$work/actual") || die "docs/guides/logs.md shows other output"
say "passed: the ${#commands[@]} commands of docs/guides/logs.md"
