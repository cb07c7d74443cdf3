#!/usr/bin/env bash
# Checks the alert rules and the dashboard: monitoring.sh PORT
# PORT is the HTTP port of a peer. The peer must use TLS, so that it exports all metrics.
# Needs 'promtool' in PATH or in the directory PROMETHEUS_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly ALERTS=$CAIRN_HOME/conf/monitoring/alerts.yml DASHBOARD=$CAIRN_HOME/conf/monitoring/dashboard.json
readonly TESTS=$CAIRN_HOME/scripts/dev/test/monitoring/alerts-test.yml
readonly SCRAPE_SECONDS=60

scrape() {
  exec 7<>"/dev/tcp/127.0.0.1/$1"
  printf 'GET /metrics HTTP/1.0\r\n\r\n' >&7
  timeout "$SCRAPE_SECONDS" cat <&7
}

# Converts the dashboard's queries to recording rules, which promtool can check.
panels_as_rules() {
  python3 - "$DASHBOARD" <<'PYTHON'
import json, sys
panels = json.load(open(sys.argv[1]))["panels"]
queries = [target["expr"].replace("$__rate_interval", "1m") for panel in panels for target in panel["targets"]]
print(json.dumps({"groups": [{"name": "panels", "rules": [{"record": f"query{i}", "expr": q} for i, q in enumerate(queries)]}]}))
PYTHON
}

step "a peer has every metric and label that alerts and dashboard name"
metrics=$(scrape "$1")
names=$(grep -ohE '\b(cairn|etcd|grpc|process|jvm)_[a-z_]+' "$ALERTS" "$DASHBOARD" | sort -u)
for name in $names; do
  grep -qE "^${name}[ {]|[{,]$name=" <<<"$metrics" || die "a peer has no $name"
done

step "every alert has a runbook and a test"
alerts=$(grep -oP '(?<=- alert: )\w+' "$ALERTS")
for alert in $alerts; do
  grep -qx "## $alert" "$CAIRN_HOME/docs/reference/alerts.md" || die "$alert has no runbook in docs/reference/alerts.md"
  grep -q "runbook: docs/reference/alerts.md#${alert,,}\$" "$TESTS" || die "no test fires $alert"
done

promtool=${PROMETHEUS_BIN:+$PROMETHEUS_BIN/promtool}
if [[ -z $promtool ]] && ! promtool=$(command -v promtool); then
  say "NOT RUN: the tests of the alerts; they need promtool"
  exit 0
fi

step "every alert fires when it should, and the queries of the dashboard are valid"
expect "alerts" SUCCESS "$promtool" test rules "$TESTS"
expect "dashboard" 'SUCCESS: [1-9]' "$promtool" check rules <(panels_as_rules)
