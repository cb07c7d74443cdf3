#!/usr/bin/env bash
# Tests the container image and the Helm chart: image.sh [FILE]
# Builds the image unless FILE is given, and runs it as Docker and the chart would, but without a container engine.
# Needs root to create namespaces, and uses no host ports.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../lib/bank.sh
source "$CAIRN_HOME/scripts/dev/lib/bank.sh"

readonly SELF=$CAIRN_HOME/scripts/dev/test/image.sh
readonly DOMAIN=cairn-peers.test.svc
readonly STOP_SECONDS=30
# A pod that joins starts several JVMs in turn, which takes over a minute on a busy machine.
SETTLE_SECONDS=180

if [[ ${1:-} != --inside ]]; then
  "$CAIRN_HOME/scripts/dev/test/chart.sh" &
  chart=$!
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  image=${1:-$work/image.tar}
  [[ -n ${1:-} ]] || "$CAIRN_HOME/scripts/dev/image.sh" --quick "$image"
  wait "$chart"
  # All containers, mounts and networks are removed when this process exits.
  unshare --net --mount --pid --fork --kill-child --mount-proc "$SELF" --inside "$work" "$image"
  exit 0
fi

readonly work=$2 image=$3
readonly root=$work/root
# Keyed by container name: its first process, and the process that waits for it.
declare -A pid=() outer=()

report() {
  local code=$?
  ((code == 0)) || tail -n 15 "$work"/*.out >&2 || true
}
trap report EXIT

# network NAME NUMBER: creates a separate host on a shared bridge.
network() {
  ip netns add "$1"
  ip link add "v$2" type veth peer name eth0 netns "$1"
  ip link set "v$2" master switch up
  ip -netns "$1" address add "10.0.0.$2/24" dev eth0
  ip -netns "$1" link set eth0 up
  ip -netns "$1" link set lo up
}

# contain NAME VARIABLE... -- COMMAND...: runs a container in the background, and records its first process in
# pid[NAME].
contain() {
  local name=$1 volume=$work/volumes/$1
  shift
  mkdir -p "$volume"
  chown "$(<"$work/user")" "$volume"
  ip netns exec "$name" unshare --mount --uts --pid --fork --kill-child \
    "$CAIRN_HOME/scripts/dev/test/image/contain.sh" "$name" "$root" "$volume" "$work/tls" "$@" >>"$work/$name.out" 2>&1 </dev/null &
  outer[$name]=$!
  eventually knows_first "$name"
}

# knows_first NAME: true once the container's first process exists; records it in pid.
knows_first() {
  local children
  children=$(<"/proc/${outer[$1]}/task/${outer[$1]}/children") || die "$1 did not start"
  pid[$1]=${children% }
  [[ -n $children ]]
}

# inside NAME COMMAND...: like kubectl exec.
inside() {
  local name=$1 user
  shift
  user=$(<"$work/user")
  kill -0 "${pid[$name]}" 2>/dev/null || die "$name ended"
  env -i "${variables[@]}" nsenter --target "${pid[$name]}" --mount --uts --net --pid --root --wd --setuid "${user%:*}" --setgid "${user#*:}" "$@"
}

# cairn_in NAME ARGUMENT...: runs the CLI in the container with longer timeouts, because it starts slowly on a busy
# machine.
cairn_in() { inside "$1" cairn --dial-timeout=30s --command-timeout=30s "${@:2}"; }

# stop NAME: expects a clean stop within the Kubernetes grace period.
stop() {
  local code=0 since=$SECONDS
  kill -TERM "${pid[$1]}"
  wait "${outer[$1]}" || code=$?
  ((code == 0)) || die "$1 ended with $code after SIGTERM"
  ((SECONDS - since < STOP_SECONDS)) || die "$1 took $((SECONDS - since)) s to stop"
}

pod() { contain "cairn-$1" "${variables[@]}" -- /usr/bin/cairn-pod --spares 4 1h 3 "$DOMAIN"; }

# serving NAME...: waits until all of them have joined the cluster and have caught up.
serving() {
  local name
  for name in "$@"; do
    eventually inside "$name" cairn-healthy
  done
}

# expect_voters COUNT
expect_voters() {
  local list
  list=$(cairn_in cairn-0 member list)
  (($(grep -c ', started, .*, false$' <<<"$list") == $1)) || die "there should be $1 voters: $list"
}

step "the image matches its digests"
python3 "$CAIRN_HOME/scripts/dev/test/image/unpack.py" "$image" "$work"
mapfile -t run <"$work/run"

step "the class archive is used only with the jars that it was made from"
home=$root/usr/share/cairn
uses_archive() { CAIRN_JAVA_OPTS=-XX:+PrintCommandLineFlags "$root/usr/bin/cairn-peer" --help 2>&1 | grep -F "=$home/peer.archive" >/dev/null; }
[[ -e $home/peer.archive ]] || : >"$home/peer.archive"
uses_archive || die "the unchanged image does not use its class archive"
touch -r "$CAIRN_DIST"/lib/cairn-server-*.jar "$home"/lib/cairn-server-*.jar
! uses_archive || die "the class archive is used although a jar was replaced"
touch -r "$home/place.sh" "$home"/lib/cairn-server-*.jar
[[ -s $home/peer.archive ]] || rm "$home/peer.archive"

step "the network of the containers"
mount -t tmpfs run /run
ip link add switch type bridge
ip link set switch up
# Files that a container engine would provide.
mkdir "$root/tls" "$work/tls"
printf 'multi on\n' >"$root/etc/host.conf"
printf '127.0.0.1 localhost\n' >"$root/etc/hosts"
for i in 0 1 2 3 4; do
  printf '10.0.0.%s cairn-%s.%s %s\n' "$((10 + i))" "$i" "$DOMAIN" "$DOMAIN" >>"$root/etc/hosts"
  network "cairn-$i" "$((10 + i))"
done

step "its entry point runs one peer, which reports its health and stops cleanly"
network single 9
variables=("${run[@]:0:${#run[@]}-2}")
# Make a mismatched class archive fail startup instead of merely slowing it down.
[[ ! -e $root/usr/share/cairn/peer.archive ]] || run=("CAIRN_JAVA_OPTS=-XX:+IgnoreUnrecognizedVMOptions -XX:AOTMode=on" "${run[@]}")
mkdir "$root/machine"
bank_jar "$root/machine/machine.jar"
contain single CAIRN_STATE_MACHINE=/machine/machine.jar "${run[@]}"
serving single
expect "a command" '"balance":10' cairn_in single submit '{"Deposit": {"account": "ana", "amount": 10}}'
expect "put" '^OK$' cairn_in single put greeting hello
expect "letters outside ASCII" '^OK$' cairn_in single put name Müller
expect "a backup, as the chart makes it" verified cairn_in single backup schedule /var/lib/cairn/backups --once
expect_failure "the library for S3" 'cannot reach' inside single bash -c \
  'AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_REGION=none AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b cairn backup list s3://backups/cairn'
stop single

step "the only pod of a restored release bootstraps no empty cluster, and stops while it waits"
contain cairn-0 "${variables[@]}" -- /usr/bin/cairn-pod --bootstrapped 1 "$DOMAIN"
eventually grep -q 'waits for the cluster' "$work/cairn-0.out"
stop cairn-0
[[ ! -e $work/volumes/cairn-0/cairn-0 ]] || die "a pod that waits has made a data directory"

step "three pods bootstrap a cluster with TLS"
"$CAIRN_HOME/scripts/cairn" cert ca --dir="$work/tls" >/dev/null
"$CAIRN_HOME/scripts/cairn" cert peer tls --dir="$work/tls" --hosts="*.$DOMAIN,$DOMAIN,localhost,127.0.0.1" >/dev/null
chown -R "$(<"$work/user")" "$work/tls"
# These peers are too short-lived for the optimizing compiler to pay off.
variables+=(CAIRN_MAX_LEARNERS=2 CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1 CAIRN_CERT_FILE=/tls/tls.pem CAIRN_KEY_FILE=/tls/tls.key CAIRN_PEER_CERT_FILE=/tls/tls.pem CAIRN_PEER_KEY_FILE=/tls/tls.key
  CAIRN_PEER_TRUSTED_CA_FILE=/tls/ca.pem CAIRN_PEER_CERT_ALLOWED_HOSTNAME="$DOMAIN" CAIRN_CACERT=/tls/ca.pem CAIRN_CERT=/tls/tls.pem CAIRN_KEY=/tls/tls.key)
for i in 0 1 2; do
  pod "$i"
done
serving cairn-0 cairn-1 cairn-2

step "two more add themselves, as a voter and as a spare"
pod 3
pod 4
serving cairn-3 cairn-4
expect_voters 4
expect "the spare" 'spare.*, cairn-4, .*, true$' cairn_in cairn-0 member list

step "one that lost its volume rejoins automatically"
kill -KILL "${pid[cairn-1]}"
wait "${outer[cairn-1]}" || true
rm -rf "$work/volumes/cairn-1"
expect "put without it" '^OK$' cairn_in cairn-0 put greeting "hello again"
pod 1
serving cairn-1
expect_voters 4
expect "what it missed" '^hello again$' cairn_in cairn-1 get greeting
stop cairn-1

say "passed: the container image"
