#!/usr/bin/env bash
# Runs the tests: test.sh [--quick | --all | PART...]
# Without an argument, what CI runs for each push: static checks, build, unit and integration tests, and the README's tour.
# Needs root.
#   --quick   the unit tests and one cluster of three peers: needs only a JDK and Maven, and runs beside a local cluster
#   --all     the tests for a push, then each part of the long tier
# The parts of the long tier, which need root:
#   peers         the slow tests with peer processes: partitions, membership, clocks, leases, TLS
#   storage       those of them that are tagged storage: crashes, full and damaged disks, snapshots, restores
#   simulation    100,000 seeds of the simulation, and each of its guards removed
#   libraries     the slow tests of the other modules
#   conformance   the comparisons with etcd, and its clients against both
#   scripts       the scripts, TLS, a full disk, Maven projects that use Cairn, the docs' sessions and examples, the page in Chromium
#   recovery      the advice for outages, backups in S3, continuous backups, undo, a slow link, peers with 256 MiB
#   migration     from etcd 3.4 to 3.7 and back, and a rolling upgrade from the last release
#   packages      the Debian package, the image, other programs' class paths, the release artifacts
#   kubernetes    the Helm chart on a real Kubernetes
#   races         races inside one peer, under Fray
#   scenarios     the scenario explorer
#   chaos         random faults
#   disasters     the loss of all peers
#   coverage      the unit and integration tests again, with a coverage report
# Except with --quick, Cairn's artifacts are installed in the local Maven repository.
# CAIRN_ETCD_BIN, a directory with etcd and etcdctl, adds the tests that compare with etcd.
# OLDER_ETCD, the directory that dev/test/older-etcd.sh prints, repeats those of migration with etcd 3.4 to 3.6.
# WEED_BIN, a directory with weed and rclone, adds the tests of backups in S3.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=dev/test/maven.sh
source "$CAIRN_HOME/scripts/dev/test/maven.sh"

readonly USAGE="usage: test.sh [--quick | --all | PART...]; --help lists the parts"
readonly DEV=$CAIRN_HOME/scripts/dev
readonly PARTS=(peers storage simulation libraries conformance scripts recovery migration packages kubernetes races scenarios chaos disasters coverage)
# A part must end within 25 minutes, and the last scenario or run of chaos begins before these have passed.
readonly CAMPAIGN_MINUTES=20

# section NAME: ends the previous section, and records its duration in times.
times=()
name=
section() {
  [[ -z $name ]] || times+=("$(printf '%5d s  %s' $((SECONDS - since)) "$name")")
  name=$1
  since=$SECONDS
  printf '\n==== %s ====\n' "$name"
}

# start_in_background COMMAND...: runs it in the background, and keeps its output for later.
start_in_background() {
  output=$(mktemp)
  "$@" >"$output" 2>&1 </dev/null &
  beside=$!
  # If a test in the foreground fails, the command still has to clean up.
  trap 'wait "$beside" || true; cat "$output"; rm -f "$output"' EXIT
}

await_background() {
  wait "$beside"
  trap - EXIT
  cat "$output"
  rm -f "$output"
}

# script_tests NAME...: runs these scripts of dev/test in turn, in a network of their own.
script_tests() { timeout --foreground --verbose --kill-after=1m "${HANG_MINUTES}m" "$DEV/test/in-namespace.sh" "$@"; }

# Fresh seeds each time. However slow the machine is, every response must be correct.
chaos() { "$DEV/chaos.sh" --rate 30 "$@"; }

quick() {
  say "building and testing with JDK $JAVA_MAJOR (the first run downloads dependencies) ..."
  # The thorough tests, most seeds of the simulation and the tests of the test tools are left to CI.
  maven_tests -T4 test -DexcludedGroups=slow,thorough -Denforcer.skip -Dcairn.simulation.seeds=100 \
    -Dsurefire.excludes='**/*$*,**/chaos/**' \
    --projects '!ratis-app/spring,!ratis-app/testing/explorer,!ratis-app/testing/conformance'
}

build() {
  section "build with JDK $JAVA_MAJOR"
  install_cairn
}

# The static checks have the lowest priority, so they use the core that is idle while tests wait.
lint() { nice -n 19 "$DEV/lint.sh"; }

push() {
  section "unit and integration tests"
  start_in_background lint
  # Only the goals that test: another build would replace the archive that the tour unpacks.
  maven_tests surefire:test failsafe:integration-test failsafe:verify -DexcludedGroups=slow \
    --projects '!ratis-app/testing/conformance'
  slowest_classes
  section "the static checks, which ran beside the tests"
  await_background
  # By itself, since members refuse a change while one of them is slow to respond.
  section "the README's tour, the files of all releases, and the programs of the long tier"
  script_tests readme formats programs
}

# slow_tests MODULES [TAGS]: in the syntax of mvn --projects, and of JUnit's tag expressions.
slow_tests() { maven_tests verify -Dgroups="slow${2:+ & $2}" -DskipPackages --projects "$1"; }

part_peers() { slow_tests ratis-app/testing/system '!storage & !guides & !recovery & !migration'; }
part_storage() { slow_tests ratis-app/testing/system storage; }
part_simulation() { slow_tests ratis-app/consensus simulation; }
part_libraries() { slow_tests '!ratis-app/testing/system,!ratis-app/testing/conformance' '!simulation'; }
part_conformance() { maven_tests verify -DskipPackages --projects ratis-app/testing/conformance; }

part_scripts() {
  start_in_background script_tests secure to-tls disk host-names logs start-flags
  # Not in a network of its own: Maven may have to download what the projects need.
  "$DEV/test/embedded.sh" --installed
  "$DEV/test/languages.sh"
  script_tests cluster page tutorial
  await_background
  slow_tests ratis-app/testing/system guides
}

part_recovery() {
  start_in_background script_tests slow-link memory orders
  slow_tests ratis-app/testing/system recovery
  await_background
}

part_migration() {
  # The last release is not built in a network of its own: Maven may have to download what it needs.
  "$DEV/test/last-release.sh" >/dev/null
  start_in_background script_tests upgrade
  slow_tests ratis-app/testing/system migration
  await_background
}

part_packages() {
  start_in_background script_tests debian image
  "$DEV/test/class-paths.sh" --installed
  "$DEV/test/release.sh"
  await_background
}

part_kubernetes() { "$DEV/test/kubernetes.sh"; }
part_races() { "$DEV/test/races.sh"; }
part_scenarios() { "$DEV/explore.sh" --minutes "$CAMPAIGN_MINUTES"; }
part_chaos() { chaos --minutes "$CAMPAIGN_MINUTES"; }
# Disasters have many variants, and random faults draw only a few.
part_disasters() { chaos --faults disaster --minutes "$CAMPAIGN_MINUTES"; }

part_coverage() {
  rm -f "$CAIRN_HOME/target/jacoco.exec"
  maven_tests verify -Pcoverage -DexcludedGroups=slow -DskipPackages
  coverage_report
}

long_tier() {
  local part
  "$CAIRN_HOME/scripts/prepare.sh"
  for part in "$@"; do
    section "$part"
    "part_$part"
  done
}

case "$*" in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  '' | --quick | --all) ;;
  *)
    for part in "$@"; do
      [[ " ${PARTS[*]} " == *" $part "* ]] || die "unknown argument $part; $USAGE" 2
    done
    ;;
esac
require_maven

case "$*" in
  --quick) quick; exit 0 ;;
  '')
    build
    push
    ;;
  --all)
    build
    push
    long_tier "${PARTS[@]}"
    ;;
  *)
    build
    long_tier "$@"
    ;;
esac
section "passed"
printf '%s\n' "${times[@]}"
