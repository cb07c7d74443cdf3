# shellcheck shell=bash
# Runs the peers of formats.sh and save.sh in a temporary directory. Sourced after expect.sh. The caller sets $build to the
# checkout that runs, and $release to the version that the data is from.

# shellcheck disable=SC2034 # The callers use RELEASES.
readonly RELEASES=$CAIRN_HOME/scripts/dev/test/formats MEMBERS=n1=http://127.0.0.1:2380
export CAIRN_MEMORY_LIMIT=256MiB CAIRN_DISK_RESERVE_BYTES=0 CAIRN_BCRYPT_COST=4
# These peers are too short-lived for the optimizing compiler.
export CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1
unset CAIRN_ENDPOINTS CAIRN_CACERT CAIRN_CERT CAIRN_KEY CAIRN_USER

build=$CAIRN_HOME release=''
work=$(realpath "$(mktemp -d)")
cd "$work" || exit
declare -A pids

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of the peer's log:"; tail -n 20 n1.log >&2 || true; }
  crash "${!pids[@]}"
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

readonly CONNECTION=(--endpoints=127.0.0.1:2379 --command-timeout=30s --dial-timeout=30s)

cairn() { "$build/scripts/cairn" "${CONNECTION[@]}" "$@"; }

# since VERSION: succeeds if the data is from that release or a later one.
since() { printf '%s\n' "$1" "$release" | sort --version-sort --check=quiet; }

# start NAME DIRECTORY FLAG...
start() {
  : >"$1.log"
  "$build/scripts/start-peer.sh" --name="$1" --data-dir="$2" --initial-cluster=$MEMBERS "${@:3}" >"$1.log" 2>&1 &
  pids[$1]=$!
  eventually grep -q 'serves clients on' "$1.log"
}

# crash NAME...
crash() {
  local name
  for name; do
    { kill -KILL "${pids[$name]}" && wait "${pids[$name]}"; } 2>/dev/null || true
    unset "pids[$name]"
  done
}
