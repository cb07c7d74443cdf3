#!/usr/bin/env bash
# Runs the tests: test.sh [--quick | --after-quick | --all | [--built] PART...]
# Without arguments, it runs what CI runs for each push: the static checks, the build, the unit and integration tests,
# the example project and the README's tour. This needs root.
#   --quick   run the fast unit tests and one three-peer cluster test. This needs only a JDK and Maven, and can run
#             alongside a local cluster.
#   --after-quick  run the default tests that --quick leaves out
#   --all     run the default tests, and then every part of the long tier
#   --built   run the parts on the build that the last run installed, instead of building again
#   --parts   print the names of these parts
# The parts of the long tier, which need root:
#   peers         the slow tests with peer processes: partitions, membership, clocks, leases, TLS
#   storage       the slow storage tests with peer processes: crashes, full disks, corruption, snapshots, restores
#   simulation    the simulations with 100,000 seeds, and with each safety check disabled in turn
#   libraries     the slow tests of the other modules
#   conformance   comparisons with etcd, and etcd's clients against both systems
#   scripts       the scripts, TLS, a full disk, Maven projects that use Cairn, the examples in the docs, and the
#                 status page in Chromium
#   recovery      outage procedures, backups in S3, continuous backups, undo, a slow link, peers with 256 MiB, and
#                 the alerts under real faults
#   migration     migration from and back to etcd (versions 3.4 to 3.7), a rolling upgrade from the last release, and
#                 the examples in its docs
#   packages      the Debian package, the image, the class paths of real applications, the release artifacts
#   kubernetes    the Helm chart on a real Kubernetes cluster
#   races         race conditions inside one peer, with the Fray concurrency tester
#   scenarios     the scenario explorer
#   chaos         random faults
#   disasters     the loss of all peers
#   coverage      the unit and integration tests again, with a coverage report
#   lint          the static checks again, including the warnings of Error Prone
#   outdated      a list of the libraries that have newer releases
# Except with --quick, Cairn's artifacts are installed in the local Maven repository.
# Environment variables that enable more tests:
#   CAIRN_ETCD_BIN  a directory with etcd and etcdctl, for the comparisons with etcd
#   OLDER_ETCD      the directory that dev/install/older-etcd.sh prints, for the migration tests with etcd 3.4 to 3.6
#   WEED_BIN        a directory with weed and rclone, for the S3 backup tests
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "$(realpath -- "${BASH_SOURCE[0]}")")/lib/common.sh"
# shellcheck source=dev/lib/maven.sh
source "$CAIRN_HOME/scripts/dev/lib/maven.sh"

readonly USAGE="usage: test.sh [--quick | --after-quick | --all | [--built] PART...]; --help lists the parts"
readonly DEV=$CAIRN_HOME/scripts/dev
readonly PARTS=(peers storage simulation libraries conformance scripts recovery migration packages kubernetes races scenarios chaos disasters coverage lint outdated)
# No new scenario or chaos run starts after this many minutes, so that each part completes within 25 minutes.
readonly CAMPAIGN_MINUTES=20
# Replaces HANG_MINUTES for the slow simulations, which need about three hours of CPU time.
readonly SIMULATION_HANG_MINUTES=360
# The modules that take about half of the time of the unit and integration tests.
readonly FIRST_GROUP=ratis-app/consensus,ratis-app/client,ratis-app/embedded,ratis-app/testing/system,ratis-app/testing/explorer

# The quick tier leaves out the tests of these modules.
readonly NOT_QUICK=ratis-app/spring,ratis-app/junit,ratis-app/testing/explorer,ratis-app/testing/simulation

# section NAME: starts a new section, and records the duration of the previous one in the array "times".
times=()
name=
section() {
  [[ -z $name ]] || times+=("$(printf '%5d s  %s' $((SECONDS - since)) "$name")")
  name=$1
  since=$SECONDS
  printf '\n==== %s ====\n' "$name"
}

# start_in_background COMMAND...: starts the command, and saves its output for await_background to print.
start_in_background() {
  output=$(mktemp)
  "$@" >"$output" 2>&1 </dev/null &
  background_pid=$!
  # If a test in the foreground fails, the command still has to clean up.
  trap 'wait "$background_pid" || true; cat "$output"; rm -f "$output"' EXIT
}

await_background() {
  wait "$background_pid"
  trap - EXIT
  cat "$output"
  rm -f "$output"
}

# script_tests NAME...: runs these scripts from dev/test sequentially, in a private network namespace.
script_tests() { timeout --foreground --verbose --kill-after=1m "${HANG_MINUTES}m" "$DEV/test/in-namespace.sh" "$@"; }

# Each run uses new seeds. The minimum rate is low, so that a slow machine can still check every response.
chaos() { "$DEV/chaos.sh" --rate 30 "$@"; }

quick() {
  say "building and testing with JDK $JAVA_MAJOR (the first run downloads dependencies) ..."
  # The thorough tests, most seeds of the simulation and the tests of the test tools are left to CI.
  maven_tests -T4 test -DexcludedGroups=slow,thorough -Denforcer.skip -Dcairn.simulation.seeds=100 \
    -Dsurefire.excludes='**/*$*,**/chaos/**' \
    --projects "!${NOT_QUICK//,/,!},!ratis-app/testing/conformance"
}

# build [MAVEN_OPTION...]
build() {
  section "build with JDK $JAVA_MAJOR"
  install_cairn "$@"
}

# The static checks have the lowest priority, so they use the CPU time that the build and the tests leave idle.
lint() { nice -n 19 "$DEV/lint.sh" --errors-only; }

# test_group NUMBER MODULES ARGUMENT...: runs tests of the modules, with half of the usual test JVMs.
test_group() {
  local maven_log=$CAIRN_HOME/target/maven-$1.log forks=2
  maven_tests --projects "$2" -Dtest.forks.unit=1 -Dtest.forks.integration=$forks -Dcairn.fork.offset=$((($1 - 1) * forks)) "${@:3}"
  slowest_classes
}

# These are only the test goals, because another build would replace the archive that the tour unpacks.
readonly AFTER_QUICK=(surefire:test failsafe:integration-test failsafe:verify -DexcludedGroups=slow -Pafter-quick)

first_group() {
  test_group 1 "$FIRST_GROUP" "${AFTER_QUICK[@]}"
  script_tests programs jvm-flags environments long-tier chart-hook
}

second_group() {
  test_group 2 "$NOT_QUICK,ratis-app/testing/chaos" surefire:test -DexcludedGroups=slow,thorough
  test_group 2 "!${FIRST_GROUP//,/,!},!ratis-app/testing/conformance" "${AFTER_QUICK[@]}"
  script_tests formats
  "$DEV/test/example.sh"
}

# Tests two groups of modules concurrently. Each test JVM spends seconds on loading and compiling classes, so this needs
# less CPU time than testing one module at a time with twice as many JVMs. The subshell has its own background command.
both_groups() (
  start_in_background second_group
  first_group
  await_background
)

after_quick() {
  start_in_background lint
  # The static checks include those of Javadoc, and the part "packages" checks the generated pages.
  # The quick tier has compiled everything. Maven would compile it again, because the dependencies are now jars.
  build -DskipJavadoc -Dmaven.compiler.useIncrementalCompilation=false
  section "unit and integration tests, the files of all releases, and the programs of the long tier"
  both_groups
  # Run the tour after the other tests, because the cluster rejects a membership change while a member responds slowly.
  section "the README's tour"
  script_tests readme
  section "the static checks, which ran in the background"
  await_background
}

# slow_tests MODULES [TAGS [MAVEN_OPTION...]]: runs the slow tests. MODULES is passed to mvn --projects, and TAGS is a
# JUnit tag expression.
slow_tests() { maven_tests verify -Dgroups="slow${2:+ & $2}" -DskipPackages --projects "$1" "${@:3}"; }

part_peers() { slow_tests ratis-app/testing/system '!storage & !guides & !recovery & !migration'; }
part_storage() { slow_tests ratis-app/testing/system storage; }
part_libraries() { slow_tests '!ratis-app/testing/system,!ratis-app/testing/conformance' '!simulation'; }
part_conformance() { maven_tests verify -DskipPackages --projects ratis-app/testing/conformance; }

# Other test JVMs disable the optimizing compiler, without which the simulations take several times as long.
part_simulation() {
  slow_tests ratis-app/consensus,ratis-app/testing/simulation simulation -Dtest.jvm.small='-Xmx1g -XX:+UseParallelGC' \
    -Dsurefire.timeout=$((60 * SIMULATION_HANG_MINUTES))
}

part_scripts() {
  start_in_background script_tests secure to-tls disk host-names logs start-flags
  # These run outside a network namespace, because they may have to download dependencies.
  "$DEV/test/embedded.sh" --installed
  "$DEV/test/languages.sh"
  script_tests cluster page tutorial prepare
  await_background
  slow_tests ratis-app/testing/system guides
}

part_recovery() {
  [[ -n ${WEED_BIN:-} ]] || say "NOT RUN: the backups in S3; they need WEED_BIN"
  start_in_background script_tests slow-link
  slow_tests ratis-app/testing/system recovery
  await_background
  # These tests saturate the CPU, so the writes of a concurrent test would time out.
  script_tests memory orders alerts
}

part_migration() {
  # Build the last release outside the network namespace, because Maven may have to download dependencies.
  "$DEV/install/last-release.sh" >/dev/null
  start_in_background script_tests upgrade last-docs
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
# Disasters have many variants, and the chaos part covers only a few of them.
part_disasters() { chaos --faults disaster --minutes "$CAMPAIGN_MINUTES"; }

part_coverage() {
  rm -f "$CAIRN_HOME/target/jacoco.exec"
  # Instrumented classes load slowly. With more JVMs than cores, the first call of a test can time out.
  maven_tests verify -Pcoverage -DexcludedGroups=slow -DskipPackages -Dtest.forks.integration=2
  coverage_report
}

part_lint() { "$DEV/lint.sh"; }
part_outdated() { "$DEV/outdated.sh"; }

long_tier() {
  local part
  class_archives
  is_current "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" --quick
  for part in "$@"; do
    section "$part"
    "part_$part"
  done
}

built=
case "$*" in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  --parts) say "${PARTS[*]}"; exit 0 ;;
  '' | --quick | --after-quick | --all) ;;
  *)
    if [[ $1 == --built && $# -gt 1 ]]; then built=yes; shift; fi
    for part in "$@"; do
      [[ " ${PARTS[*]} " == *" $part "* ]] || die "unknown argument $part; $USAGE" 2
    done
    ;;
esac
require_maven
[[ $* == --after-quick ]] || rm -f "$TEST_TIMES"

case "$*" in
  --quick) quick; exit 0 ;;
  --after-quick) after_quick ;;
  '')
    quick
    after_quick
    ;;
  --all)
    quick
    after_quick
    build
    long_tier "${PARTS[@]}"
    ;;
  *)
    if [[ -n $built ]]; then require_build; else build; fi
    long_tier "$@"
    ;;
esac
section "passed"
printf '%s\n' "${times[@]}"
