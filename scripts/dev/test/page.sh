#!/usr/bin/env bash
# Tests the page that peers serve at / in a real Chromium (optionally set by CHROME_BIN): cluster overview, keys, logs,
# users, TLS, a hundred concurrent pages, a partition, and the display while peers are killed one by one. Needs Chromium,
# Node.js, nftables, and root for a private network namespace.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../../lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts

chrome=${CHROME_BIN:-$(command -v chromium || command -v google-chrome || true)}
[[ -n $chrome ]] || die "needs Chromium, Node.js and npm (Debian: apt-get install chromium npm)"
playwright=$("$SCRIPTS/dev/install/playwright.sh")

# The partition changes the firewall, which must never be that of the host.
if [[ ${1:-} != --isolated ]]; then
  exec unshare --net -- "${BASH_SOURCE[0]}" --isolated
fi
ip link set lo up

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
  if [[ -n ${tls_peer:-} ]] && kill "$tls_peer"; then
    wait "$tls_peer" || true
  fi
  rm -rf "$CAIRN_DATA"
  exit "$code"
}
trap clean_up EXIT

step "three peers start"
"$SCRIPTS/start-cluster.sh" >/dev/null
# The firewall recognizes the connections of n3 by this group.
"$SCRIPTS/stop-cluster.sh" n3 >/dev/null
setpriv --regid=4242 --clear-groups "$SCRIPTS/start-cluster.sh" n3 >/dev/null
ports=()
for name in n1 n2 n3; do
  ports+=("$name=$(client_port "$name")")
done
CHROME_BIN=$chrome node "$SCRIPTS/dev/test/page/browse.mjs" "$playwright" "${ports[@]}"

step "a login over TLS, and a token that expires"
tls=$CAIRN_DATA/certificates
url=https://127.0.0.1:12379
"$SCRIPTS/cairn" cert ca --dir="$tls" >/dev/null
"$SCRIPTS/cairn" cert peer --dir="$tls" --hosts=127.0.0.1 >/dev/null
head -c 48 /dev/urandom | base64 >"$tls/jwt.key"
"$SCRIPTS/start-peer.sh" --name=tls --data-dir="$CAIRN_DATA/tls-peer" --listen-client-urls=$url --advertise-client-urls=$url \
  --cert-file="$tls/peer.pem" --key-file="$tls/peer.key" --auth-token="jwt,sign-method=HS256,priv-key=$tls/jwt.key,ttl=6s" \
  --listen-metrics-urls=http://127.0.0.1:12381 >"$CAIRN_DATA/tls.out" 2>&1 &
tls_peer=$!
deadline=$((SECONDS + 120))
until http_ok 12381 /readyz; do
  ((SECONDS < deadline)) || die "the peer with TLS did not get ready"
  sleep 0.2
done
cairn=("$SCRIPTS/cairn" "--endpoints=$url" "--cacert=$tls/ca.pem")
"${cairn[@]}" put greeting hello >/dev/null
"${cairn[@]}" user add root:secret >/dev/null
"${cairn[@]}" auth enable >/dev/null
CHROME_BIN=$chrome node "$SCRIPTS/dev/test/page/tls.mjs" "$playwright" "tls=${url##*:}"
say "passed: the page"
