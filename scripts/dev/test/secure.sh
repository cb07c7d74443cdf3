#!/usr/bin/env bash
# Tests a cluster with TLS, client certificates and users, as described in docs/guides/security.md. Needs the ports of n1 to
# n3. Also tests etcdctl if it is in CAIRN_ETCD_BIN or PATH.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts
find_java java

CAIRN_DATA=$(realpath "$(mktemp -d)")
export CAIRN_DATA
unset CAIRN_ENDPOINTS CAIRN_USER CAIRN_CACERT CAIRN_CERT CAIRN_KEY
readonly CERTS=$CAIRN_DATA/tls NEW_CERTS=$CAIRN_DATA/new
load=

clean_up() {
  local code=$?
  [[ -z $load ]] || kill "$load" || true
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$CAIRN_DATA"/*.log "$CAIRN_DATA"/*.out >&2 2>/dev/null || true
  fi
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$CAIRN_DATA"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$SCRIPTS/cairn" "$@"; }

alice() { cairn --cert="$CERTS/app.pem" --key="$CERTS/app.key" --user=alice:secret "$@"; }

# tops PREFIX: true if cairn top shows requests for the prefix.
tops() { cairn top --once --interval=500ms | grep -E "^$1 +[1-9]" >/dev/null; }

# True once all three peers have loaded the new certificate.
renewed() { (($(cat "$CAIRN_DATA"/n?.log | grep -c 'reloaded the TLS files of the client port') == 3)); }

# True once doctor reports both ports of all three peers.
held_back() { (($(cairn doctor | grep -cE 'cannot reload a TLS file of its (client|peer) port') == 6)); }

step "one command creates it, and root authenticates with a certificate"
"$SCRIPTS/start-cluster.sh" --secure
expect "put as root" '^OK$' cairn put /app/greeting hello
expect "who is root" '^Authentication Status: true$' cairn auth status

step "the cluster that makes the class archive is called without these certificates"
prepared=$("$SCRIPTS/prepare.sh" --quick 2>&1) || die "prepare.sh failed: $prepared"
# A load may complete no request on a busy machine, but every other command must succeed.
! grep 'command failed' <<<"$prepared" | grep -v ' bench ' || die "a command of prepare.sh failed: $prepared"

step "a start that cannot add root says why, and the next one completes the setup"
cairn auth disable >/dev/null
cairn user delete root >/dev/null
password=$(<"$CERTS/root.password")
printf '%080d\n' 0 >"$CERTS/root.password"
expect_failure "a password that is too long" 'password length exceeds' "$SCRIPTS/start-cluster.sh"
say "$password" >"$CERTS/root.password"
expect "the next start" '^Authentication Enabled$' "$SCRIPTS/start-cluster.sh"

step "a user with a password, and permissions below one prefix"
cairn role add app >/dev/null
cairn role grant-permission app readwrite --prefix /app/ >/dev/null
cairn user add alice:secret >/dev/null
cairn user grant-role alice app >/dev/null
cairn cert client app --dir="$CERTS" >/dev/null
expect "put in her place" '^OK$' alice put /app/greeting "hello, alice"
expect_failure "put elsewhere" 'permission denied' alice put /other 1
expect_failure "a wrong password" 'invalid user ID or password' \
  cairn --cert="$CERTS/app.pem" --key="$CERTS/app.key" --user=alice:wrong get /app/greeting

etcdctl=${CAIRN_ETCD_BIN:-}
etcdctl=${etcdctl:+$etcdctl/etcdctl}
if [[ -n $etcdctl ]] || etcdctl=$(command -v etcdctl); then
  step "etcdctl with a certificate, with a password, and with neither"
  there=("$etcdctl" --endpoints="https://127.0.0.1:$(client_port n2)" --cacert="$CERTS/ca.pem")
  expect "as root" '^hello, alice$' "${there[@]}" --cert="$CERTS/client.pem" --key="$CERTS/client.key" get /app/greeting
  alice_there=("${there[@]}" --cert="$CERTS/app.pem" --key="$CERTS/app.key" --user=alice:secret)
  expect "as alice" '^hello, alice$' "${alice_there[@]}" get /app/greeting
  expect_failure "as alice elsewhere" 'permission denied' "${alice_there[@]}" get /other
  expect_failure "without a certificate" 'certificate|deadline exceeded' "${there[@]}" --command-timeout=5s get /app/greeting
else
  say "NOT TRIED: etcdctl, which is missing"
fi

step "who wrote, and who causes the load, whichever peer they use"
expect "history" '^3 +put +12 B +- +20[-0-9T:.]+Z +alice +127.0.0.1:[0-9]+$' cairn history /app/greeting
"$SCRIPTS/cairn" --endpoints="https://127.0.0.1:$(client_port n3)" bench put --key-prefix=/load/ --clients=1 --rate=20 --duration=10m >/dev/null &
load=$!
expect "requests" 'Z n3 127.0.0.1:[0-9]+ root Put /load/[^ ]+ OK received=[1-9]' cairn requests --prefix=/load/ --limit=3 --duration=2m
eventually tops /load/
kill "$load"
load=

# Create a cursor and a queue, so that the peer exports their metrics.
cairn log cursor reset events billing --from=0
cairn log work jobs --name=workers --drain -- true
eventually bash -c "curl -s 127.0.0.1:$(http_port n1)/metrics | grep -q '^cairn_queue_jobs_in_flight'"
"$SCRIPTS/dev/test/monitoring.sh" "$(http_port n1)"

step "certificates are renewed while clients write"
cairn cert peer --dir="$CERTS" --hosts=127.0.0.1,::1,localhost >/dev/null
until renewed; do
  expect "put during the renewal" '^OK$' cairn put /app/renewed yes
done
cairn member list >/dev/null

step "the CA is changed, at first in the wrong order"
cairn cert ca --dir="$NEW_CERTS" >/dev/null
cairn cert peer --dir="$NEW_CERTS" --hosts=127.0.0.1,::1,localhost >/dev/null
cairn cert client --dir="$NEW_CERTS" --for-user=root >/dev/null
cp "$NEW_CERTS"/peer.{pem,key} "$CERTS"
eventually held_back
expect "put with the old certificates" '^OK$' cairn put /app/renewed yes
expect_failure "doctor with the new CA alone" 'no member responds' cairn doctor --cacert="$NEW_CERTS/ca.pem"
cat "$NEW_CERTS/ca.pem" >>"$CERTS/ca.pem"
cp "$NEW_CERTS"/client.{pem,key} "$CERTS"
eventually cairn doctor --cacert="$NEW_CERTS/ca.pem"
cp "$NEW_CERTS"/ca.{pem,key} "$CERTS"
eventually cairn put /app/renewed yes

step "a restart needs no flag, and nothing goes back to plain"
"$SCRIPTS/stop-cluster.sh" >/dev/null
"$SCRIPTS/start-cluster.sh" >/dev/null
expect "get after a restart" '^yes$' cairn get /app/renewed
expect_failure "plain" . env CAIRN_CACERT= CAIRN_CERT= CAIRN_KEY= "$SCRIPTS/cairn" \
  --endpoints="http://127.0.0.1:$(client_port n1)" --command-timeout=5s get /app/renewed

step "doctor inspects the stopped cluster"
"$SCRIPTS/stop-cluster.sh" >/dev/null
expect "one directory" '^no problems found: the data of n1 is intact, but not enough for a majority; not checked: n[23], n[23]$' \
  cairn doctor "$CAIRN_DATA/n1"
rm -r "$CAIRN_DATA/n2/raft"
expect_failure "a lost log" '^    start the other peers, run .cairn member reset .*/n2' cairn doctor "$CAIRN_DATA"/n?

say "passed: a secure cluster"
