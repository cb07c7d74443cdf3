#!/usr/bin/env bash
# Tests the page that peers serve at / in a real Chromium (optionally set by CHROME_BIN): cluster overview, keys, users,
# a hundred concurrent pages, and the display while peers are killed one by one. Needs the ports of n1 to n3, Chromium
# and Node.js.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts

chrome=${CHROME_BIN:-$(command -v chromium || command -v google-chrome || true)}
playwright=
[[ -z $chrome ]] || playwright=$("$SCRIPTS/dev/test/playwright.sh")
if [[ -z $playwright ]]; then
  say "NOT RUN: needs Chromium, Node.js and npm (Debian: apt-get install chromium npm)"
  exit 0
fi

find_java java
CAIRN_DATA=$(realpath "$(mktemp -d)")
export CAIRN_DATA
unset CAIRN_ENDPOINTS

clean_up() {
  local code=$?
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$CAIRN_DATA"/*.log "$CAIRN_DATA"/*.out >&2 2>/dev/null || true
  fi
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$CAIRN_DATA"
  exit "$code"
}
trap clean_up EXIT

step "three peers start"
"$SCRIPTS/start-cluster.sh" >/dev/null
ports=()
for name in n1 n2 n3; do
  ports+=("$name=$(client_port "$name")")
done
CHROME_BIN=$chrome node "$SCRIPTS/dev/test/page/browse.mjs" "$playwright" "${ports[@]}"
say "passed: the page"
