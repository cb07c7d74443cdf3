#!/usr/bin/env bash
# Runs the tests: test.sh [--quick | --all]
# Without an argument, what CI runs for each push: static checks, build, unit and cluster tests, then the scripts, the README
# and a minute each of scenarios and of chaos. Installs Cairn's artifacts in the local Maven repository. CONTRIBUTING.md has a table.
#   --quick   only static checks, build and unit tests: needs a JDK and Maven, but neither root nor the ports of a cluster
#   --all     also the tests tagged "slow", a coverage report, the release artifacts, the container image, the chart on
#             Kubernetes, other programs' class paths, backups in S3, migration from and to etcd, all enumerated scenarios,
#             and a long chaos campaign (CHAOS_MINUTES, 45 by default)
# CAIRN_ETCD_BIN, a directory with etcd and etcdctl, adds the tests that compare with etcd.
# OLDER_ETCD, the directory that dev/test/older-etcd.sh prints, repeats those of migration with etcd 3.4 to 3.6.
set -euo pipefail
# shellcheck source=lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

readonly USAGE="usage: test.sh [--quick | --all]"
readonly SLOWEST_CLASSES=15
readonly DEV=$CAIRN_HOME/scripts/dev

# section NAME: ends the previous section, and records its duration in times.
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

# Counts the tests of all modules, but only in their own JVMs: peers that run as processes are not measured.
coverage_report() {
  (cd "$CAIRN_HOME" && mvn -B -q -Pcoverage -pl '!ratis-app/bom' jacoco:report)
  find "$CAIRN_HOME" -path '*/target/site/jacoco/jacoco.csv' | sort | while read -r report; do
    awk -F, -v page="${report%/*}/index.html" 'NR > 1 { missed += $8; covered += $9 }
      END { if (covered + missed) printf "%3d %% of %5d lines  %s\n", 100 * covered / (covered + missed), covered + missed, page }' "$report"
  done
}

# start_beside COMMAND...: runs it in the background, and keeps its output for later.
start_beside() {
  output=$(mktemp)
  "$@" >"$output" 2>&1 </dev/null &
  beside=$!
  # If a test in the foreground fails, the command still has to clean up.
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
# Formatting is checked by lint.sh.
maven=(mvn -B -ntp -Dspotless.check.skip)
# After these minutes a test is taken to hang, and so is a JVM of tests or a group of scripts.
test_minutes=8
group_minutes=20
case $tier in
  push)
    maven+=(install -Dtest.excluded.tags=slow)
    scenarios=(--minutes 1)
    chaos=(--minutes 1)
    scripts_beside=(readme secure disk)
    scripts_after=(debian page)
    ;;
  --quick) maven+=(verify -Dtest.excluded.tags=slow -DskipITs) ;;
  --all)
    maven+=(install -Pcoverage)
    test_minutes=90
    group_minutes=180
    rm -f "$CAIRN_HOME/target/jacoco.exec"
    scenarios=(--all)
    chaos=(--minutes "${CHAOS_MINUTES:-45}")
    scripts_beside=(readme logs state-machines secure disk host-names etcd-snapshot from-etcd image)
    scripts_after=(debian page outage backup continuous-backup undo memory)
    ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $tier; $USAGE" 2 ;;
esac
require_maven
# JUnit prints the threads' stacks and interrupts the test. Maven kills the JVM if that does not help.
maven+=("-Djunit.jupiter.execution.timeout.default=${test_minutes}m" -Djunit.jupiter.execution.timeout.threaddump.enabled=true)
maven+=("-Dsurefire.timeout=$((60 * group_minutes))" "-Dfailsafe.timeout=$((60 * group_minutes))")
limited=(timeout --foreground --verbose --kill-after=1m "${group_minutes}m")
[[ -z ${CAIRN_ETCD_BIN:-} ]] || maven+=("-Dcairn.etcd.bin=$(realpath -- "$CAIRN_ETCD_BIN")")
[[ -z ${OLDER_ETCD:-} ]] || maven+=("-Dcairn.etcd.older=$(realpath -- "$OLDER_ETCD")")

section "build and tests with JDK $JAVA_MAJOR: ${maven[*]}"
# At the lowest priority, so they use the core that is idle while Maven compiles or tests wait.
start_beside nice -n 19 "$DEV/lint.sh"
began=$(date +%s)
(cd "$CAIRN_HOME" && "${maven[@]}")
# Use the start time: changes made during the build are not included in it.
touch -d "@$began" "$CAIRN_DIST/.built"

section "the rest of the static checks, which ran beside the build"
await_beside

if [[ $tier != --quick ]]; then
  section "the scripts and Cairn as a library; beside them: ${scripts_beside[*]}"
  "$CAIRN_HOME/scripts/prepare.sh"
  start_beside "${limited[@]}" "$DEV/test/beside.sh" "${scripts_beside[@]}"
  "${limited[@]}" "$DEV/test/embedded.sh" --installed
  "${limited[@]}" "$DEV/test/cluster.sh"
  "${limited[@]}" "$DEV/test/beside.sh" "${scripts_after[@]}"
  await_beside
  if [[ $tier == --all ]]; then
    section "coverage"
    coverage_report
    # Not in a private network: Maven may have to download what the previous build needs.
    section "upgrades from the earlier cluster versions"
    "$DEV/test/upgrade.sh" 1
    "$DEV/test/upgrade.sh" 2
    "$DEV/test/upgrade.sh" 3
    section "races inside one peer"
    "$DEV/test/races.sh"
    section "Cairn on the class paths of other programs"
    "$DEV/test/class-paths.sh" --installed
    section "the release artifacts"
    "$DEV/test/release.sh"
    section "the chart on Kubernetes"
    "$DEV/test/kubernetes.sh"
  fi
  section "scenarios"
  "$DEV/explore.sh" "${scenarios[@]}"
  section "chaos"
  # Fresh seeds each time. However slow the machine is, every response must be correct.
  "$DEV/chaos.sh" --rate 30 "${chaos[@]}"
  if [[ $tier == --all ]]; then
    # Disasters have many variants, and the campaign above draws only a few.
    section "disasters"
    "$DEV/chaos.sh" --rate 30 --faults disaster --runs 15
  fi
fi

section "the slowest test classes"
slowest_classes
section "passed"
printf '%s\n' "${times[@]}"
