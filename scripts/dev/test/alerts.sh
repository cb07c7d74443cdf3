#!/usr/bin/env bash
# Runs Prometheus with the shipped rules against real faults, and checks the table in docs/reference/alerts.md. Only the
# "for" durations of up to ten minutes are shortened. Needs root, a private network namespace (see in-namespace.sh), strace, libfaketime,
# openssl, and 'prometheus' in PATH or in the directory PROMETHEUS_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/cgroup.sh
source "$CAIRN_HOME/scripts/dev/lib/cgroup.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly TABLE=$CAIRN_HOME/docs/reference/alerts.md
readonly MEMBERS=n1=http://127.0.1.1:2380,n2=http://127.0.1.2:2380,n3=http://127.0.1.3:2380
readonly MEMORY_MIB=512
readonly DISK=(--disk-warn-bytes=100MiB --disk-purge-bytes=80MiB --disk-refuse-bytes=60MiB --disk-reserve-bytes=0)
export CAIRN_ENDPOINTS=127.0.1.1:2379,127.0.1.2:2379
SETTLE_SECONDS=120

PATH=${PROMETHEUS_BIN:+$PROMETHEUS_BIN:}$PATH
if ! command -v prometheus >/dev/null; then
  say "NOT RUN: the alerts under real faults; they need prometheus"
  exit 0
fi

work=$(realpath "$(mktemp -d)")
cd "$work"
declare -A pid
checked=()
limited=
! can_limit_memory || limited=yes

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; firing: $(query ALERTS); the last lines of each log:"; tail -n 15 ./*.log >&2 || true; }
  stop "${!pid[@]}"
  umount -l "$work"/n[123] || true
  remove_cgroups
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$CAIRN_HOME/scripts/cairn" "$@"; }

# run NAME COMMAND...
run() {
  "${@:2}" >>"$1.log" 2>&1 &
  pid[$1]=$!
}

stop() {
  local name
  for name in "$@"; do
    kill -KILL "${pid[$name]}" || true
    wait "${pid[$name]}" || true
    unset "pid[$name]"
  done 2>/dev/null
}

# start NAME [FLAG...]
start() {
  local host=127.0.1.${1#n}
  local urls=({listen,advertise}"-client-urls=${scheme:-http}://$host:2379" {listen,initial-advertise}"-peer-urls=http://$host:2380")
  run "$1" "$CAIRN_HOME/scripts/start-peer.sh" --name="$1" --data-dir="$1" --initial-cluster="${members:-$MEMBERS}" \
    --memory-limit=${MEMORY_MIB}MiB --listen-metrics-urls="http://$host:2381" "${urls[@]/#/--}" "${DISK[@]}" "${@:2}"
  [[ -z $limited ]] || limit_memory "$1" "$MEMORY_MIB" "${pid[$1]}"
}

is_ready() { curl -sf -o /dev/null "127.0.1.${1#n}:2381/readyz"; }

restart() {
  stop "$1"
  start "$@"
  eventually is_ready "$1"
}

query() { curl -s 127.0.0.1:9090/api/v1/query -d "query=$1"; }
firing() { query 'ALERTS{alertstate="firing"}' | grep -oP '"alertname":"\K\w+' | sort -u | xargs; }
is_firing() { [[ " $(firing) " == *" $1 "* ]]; }
is_scraped() { [[ $(query 'sum(cairn_ready)') == *'"3"]'* ]]; }
is_quiet() { [[ -z $(firing) ]]; }
is_resolved() { ! is_firing "$1"; }

alerts_of() { grep -F "| $1 |" "$TABLE" | cut -d '|' -f 3 | grep -oE 'Cairn\w+'; }

# fault ROW: starts the test of a row of the table. Its alerts must not be firing yet.
fault() {
  row=$1
  step "$row"
  checked+=("$row")
  resolved
}

fires() { for alert in $(alerts_of "$row"); do eventually is_firing "$alert"; done; }
resolved() { for alert in $(alerts_of "$row"); do eventually is_resolved "$alert"; done; }

# delay_syncs NAME DELAY
delay_syncs() { run strace strace -f -qq -o /dev/null -p "${pid[$1]}" -e trace=fsync,fdatasync -e "inject=fsync,fdatasync:delay_enter=$2"; }

keep_writing() { while sleep 0.2; do curl -s -m 2 -o /dev/null 127.0.1.1:2379/v3/kv/put -d '{"key": "aw=="}' || true; done; }

append_megabyte() { curl -sf -o /dev/null -H Expect: 127.0.1.1:2379/v3/log/append -d @append.json; }

# certify NAME OFFSET: creates a CA that is valid for a day from this offset in seconds, and a certificate for n5 that is
# valid for a year.
certify() {
  local key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
  LD_PRELOAD=$faketime FAKETIME="$2" openssl req -x509 "${key[@]}" -days 1 -subj "/CN=$1" -keyout ca.key -out "$1.pem"
  openssl req -x509 "${key[@]}" -days 365 -subj /CN=n5 -addext subjectAltName=IP:127.0.1.5 -addext basicConstraints=CA:false \
    -CA "$1.pem" -CAkey ca.key -keyout n5.key -out n5.pem
  cp "$1.pem" trusted.pem
} 2>>openssl.log

faketime=$(compgen -G '/usr/lib/*/faketime/libfaketime.so.1')
sed -E 's/^( +for: )(1|5|10)m$/\13s/' "$CAIRN_HOME/conf/monitoring/alerts.yml" >alerts.yml
cat >prometheus.yml <<'YAML'
global: {scrape_interval: 2s, evaluation_interval: 1s}
rule_files: [alerts.yml]
scrape_configs:
  - {job_name: cairn, static_configs: [{targets: ['127.0.1.1:2381', '127.0.1.2:2381', '127.0.1.3:2381', '127.0.1.4:2381']}]}
  - {job_name: secure, static_configs: [{targets: ['127.0.1.5:2381']}]}
YAML
run prometheus prometheus --config.file=prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=127.0.0.1:9090

step "a healthy cluster raises no alert"
for name in n1 n2 n3; do
  # A loop device is used instead of a tmpfs, whose pages would count against the memory limit.
  truncate -s 300M "$name.img"
  mkfs.ext4 -q -m 0 "$name.img"
  mkdir "$name"
  mount -o loop "$name.img" "$name"
  rmdir "$name/lost+found"
  chmod 700 "$name"
  start "$name"
done
for name in n1 n2 n3; do eventually is_ready "$name"; done
run writer keep_writing
eventually quietly cairn leader transfer n1
eventually quietly cairn doctor
eventually is_scraped
eventually is_quiet

fault "A peer is down"
stop n3
fires
start n3

fault "A peer is frozen"
kill -STOP "${pid[n3]}"
fires
kill -CONT "${pid[n3]}"

fault "A peer crashes repeatedly"
eventually eval 'restart n3; is_firing CairnPeerRestarting'
fires

fault "A member runs but cannot replicate"
ip rule add pref 2 lookup local
ip rule del pref 0
ip rule add pref 1 to 127.0.1.3 dport 2380 blackhole
fires
ip rule del pref 1
resolved

fault "A disk is slow"
delay_syncs n3 400ms
fires
stop strace
resolved

fault "A disk hangs"
delay_syncs n3 600s
fires
stop strace
resolved

fault "A clock is wrong"
LD_PRELOAD=$faketime FAKETIME=+60 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 restart n3
fires
restart n3
resolved

fault "The leader keeps changing"
for name in n2 n1 n2 n1 n2 n1 n2 n1; do eventually quietly cairn leader transfer "$name"; done
fires

fault "The disks are full"
say "{\"log\": \"bulk\", \"records\": [\"$(head -c 1000000 /dev/urandom | base64 -w 0)\"]}" >append.json
eventually eval 'while append_megabyte; do :; done; is_firing CairnWritesRejected'
fires
cairn log delete bulk >/dev/null
resolved

fault "Data is corrupt"
eventually append_megabyte
cairn snapshot create n2 >/dev/null
for file in n2/store/live-*/*.blob; do printf corrupt | dd of="$file" bs=1 seek=5000 conv=notrunc status=none; done
expect_failure "a backup from the corrupt peer" corrupt cairn --endpoints=127.0.1.2:2379 backup save backups
fires
eventually is_ready n2
expect "a backup after the repair" . cairn --endpoints=127.0.1.2:2379 backup save backups

fault "All peers are down"
stop n1 n2 n3
fires
for name in n1 n2 n3; do start "$name"; done
resolved

fault "A spare cannot take over"
eventually quietly cairn member add n4 --peer-urls=http://127.0.1.4:2380 --spare --after=3s
stop n3
fires
members=$MEMBERS,n4=http://127.0.1.4:2380 start n4 --initial-cluster-state=existing
resolved

row="A spare has taken over"
step "$row"
checked+=("$row")
fires
expect_failure "doctor" 'last spare replaced a voter' cairn doctor
eventually quietly cairn member add n3 --peer-urls=http://127.0.1.3:2380 --spare
resolved
stop writer n1 n2 n4

fault "A CA expires"
certify old "-$((24 * 3600 - 20))"
scheme=https members=n5=http://127.0.1.5:2380 start n5 --cert-file=n5.pem --key-file=n5.key --trusted-ca-file=trusted.pem
fires
certify new +0
resolved
expect "a write with the new CA" OK cairn --endpoints=https://127.0.1.5:2379 --cacert=new.pem --cert=n5.pem --key=n5.key put k v

rows=$(grep -cE '^\| [A-Z][^|]+ \| Cairn' "$TABLE")
((rows == ${#checked[@]})) || die "the table has $rows rows with alerts, but ${#checked[@]} were tested"
say "passed"
