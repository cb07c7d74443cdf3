#!/usr/bin/env bash
# Runs the tests: test.sh [--quick | --all]
# Without an argument, what CI runs for each push: build, unit and cluster tests, then the scripts, the README and a minute
# of chaos. CONTRIBUTING.md has a table.
#   --quick   only the build and the unit tests: needs a JDK and Maven, but neither root nor the ports of a cluster
#   --all     also the tests tagged "slow", the container image, the chart on Kubernetes, backups in S3, moving from and to etcd, and a
#             long chaos campaign (CHAOS_MINUTES, 45 by default)
# CAIRN_ETCD_BIN, a directory with etcd and etcdctl, adds the tests that compare with etcd.
# OLDER_ETCD, the directory that dev/test/older-etcd.sh prints, repeats those of moving from etcd with 3.4 to 3.6.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

readonly USAGE="usage: test.sh [--quick | --all]"
readonly SLOWEST_CLASSES=15

# section NAME: ends the one before; times has what each took.
times=()
name=
section() {
  [[ -z $name ]] || times+=("$(printf '%5d s  %s' $((SECONDS - since)) "$name")")
  name=$1
  since=$SECONDS
  printf '\n==== %s ====\n' "$name"
}

# Where to look first when the tests take too long.
slowest_classes() {
  find "$CAIRN_HOME" -name 'TEST-*.xml' -mmin "-$((SECONDS / 60 + 1))" -exec grep -ho '<testsuite .*' {} + \
    | sed -E 's/.* name="([^"]*)" time="([^"]*)".*/\2 \1/; s/,//' | sort -rn \
    | awk -v most="$SLOWEST_CLASSES" 'NR <= most { printf "%5d s  %s\n", $1, $2 }'
}

# start_beside NAME...: runs these tests of the scripts in the background, and keeps their output for later.
start_beside() {
  output=$(mktemp)
  "$CAIRN_HOME/scripts/dev/test/beside.sh" "$@" >"$output" 2>&1 </dev/null &
  beside=$!
  # If a test in the foreground fails, these still have to clean up.
  trap 'wait "$beside" || true; cat "$output"; rm -f "$output"' EXIT
}

await_beside() {
  wait "$beside"
  trap - EXIT
  cat "$output"
  rm -f "$output"
}

(($# <= 1)) || die "$USAGE" 2
tier=${1:-push}
maven=(mvn -B -ntp verify)
case $tier in
  push)
    maven+=(-Dtest.excluded.tags=slow)
    chaos=(--minutes 1)
    scripts_beside=(secure disk page)
    scripts_after=(debian)
    ;;
  --quick) maven+=(-Dtest.excluded.tags=slow -DskipITs) ;;
  --all)
    chaos=(--minutes "${CHAOS_MINUTES:-45}")
    scripts_beside=(secure disk host-names etcd-snapshot from-etcd image)
    scripts_after=(debian page outage backup memory)
    ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $tier; $USAGE" 2 ;;
esac
command -v mvn >/dev/null || die "Maven 3.8 or newer is needed; install it (Debian: apt-get install maven)"
find_java javac
export JAVA_HOME
peer_jvm_flags
export MAVEN_OPTS="${MAVEN_FLAGS[*]} ${PEER_FLAGS[*]} ${MAVEN_OPTS:-}"
[[ -z ${CAIRN_ETCD_BIN:-} ]] || maven+=("-Dcairn.etcd.bin=$(realpath -- "$CAIRN_ETCD_BIN")")
[[ -z ${OLDER_ETCD:-} ]] || maven+=("-Dcairn.etcd.older=$(realpath -- "$OLDER_ETCD")")

section "scripts: syntax"
mapfile -t scripts < <(find "$CAIRN_HOME"/{scripts,.ci,ratis-app/src/image} -type f \( -name '*.sh' -o -name 'cairn*' -o -name run \))
for script in "${scripts[@]}"; do
  bash -n "$script"
done
if command -v shellcheck >/dev/null; then
  shellcheck -x -P SCRIPTDIR "${scripts[@]}"
fi

section "build and tests with JDK $JAVA_MAJOR: ${maven[*]}"
began=$(date +%s)
(cd "$CAIRN_HOME" && "${maven[@]}")
# What was changed meanwhile is not in it.
touch -d "@$began" "$CAIRN_DIST/.built"

if [[ $tier != --quick ]]; then
  section "a project that uses Cairn as a library; beside it the tour of the README"
  start_beside readme
  "$CAIRN_HOME/scripts/dev/test/embedded.sh"
  "$CAIRN_HOME/scripts/prepare.sh"
  await_beside
  section "the scripts; beside them: ${scripts_beside[*]}"
  start_beside "${scripts_beside[@]}"
  "$CAIRN_HOME/scripts/dev/test/cluster.sh"
  "$CAIRN_HOME/scripts/dev/test/beside.sh" "${scripts_after[@]}"
  await_beside
  if [[ $tier == --all ]]; then
    section "the chart on Kubernetes"
    "$CAIRN_HOME/scripts/dev/test/kubernetes.sh"
  fi
  section "chaos"
  # Fresh seeds each time. However slow the machine is, what is answered must be right.
  "$CAIRN_HOME/scripts/dev/chaos.sh" --rate 30 "${chaos[@]}"
  if [[ $tier == --all ]]; then
    # Disasters have many variants, and the campaign above draws only a few.
    section "disasters"
    "$CAIRN_HOME/scripts/dev/chaos.sh" --rate 30 --faults disaster --runs 15
  fi
fi

section "the slowest test classes"
slowest_classes
section "passed"
printf '%s\n' "${times[@]}"
