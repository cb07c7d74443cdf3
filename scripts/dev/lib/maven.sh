# shellcheck shell=bash
# Runs Maven for test.sh and summarizes its reports. Sourced after common.sh.

# Each concurrent run of Maven overrides this with a local variable.
maven_log=$CAIRN_HOME/target/maven.log
readonly SLOWEST_CLASSES=10
# The seconds that each test class has taken. Start with the slowest when the tests take too long.
readonly TEST_TIMES=$CAIRN_HOME/target/test-times.tsv
# The timeout of one test. When it expires, JUnit prints a thread dump and interrupts the test.
readonly TEST_MINUTES=12
# The timeout after which a test JVM or a group of script tests is killed.
readonly HANG_MINUTES=30
# Enough for the compiler's errors, or the failed tests of a module.
readonly ERROR_LINES=60
# Enough for the last log lines of three peers.
readonly OUTPUT_LINES=200

# maven ARGUMENT...: runs Maven without the formatting check, which lint.sh performs. Concurrent runs may download the
# same files, and disabling resumption gives each download its own temporary file.
maven() {
  (cd "$CAIRN_HOME" && mvn -B -ntp -Dstyle.color=never -Dspotless.check.skip -Daether.connector.resumeDownloads=false "$@")
}

# install_cairn [OPTION...]: builds without tests, installs the artifacts in the local repository, and marks the build as
# current.
install_cairn() {
  local began
  began=$(date +%s.%N)
  maven -q -T2 -DskipTests install "$@"
  # Use the start time: changes made during the build are not included in it.
  touch -d "@$began" "$CAIRN_DIST/.built"
}

# maven_tests ARGUMENT...: prints a line for each module and the number of tests. Maven's own output goes to $maven_log.
maven_tests() {
  local began=$SECONDS options=(
    -DskipJavadoc
    "-Djunit.jupiter.execution.timeout.default=${TEST_MINUTES}m" -Djunit.jupiter.execution.timeout.threaddump.enabled=true
    "-Dsurefire.timeout=$((60 * HANG_MINUTES))" "-Dfailsafe.timeout=$((60 * HANG_MINUTES))"
  )
  [[ -z ${CAIRN_ETCD_BIN:-} ]] || options+=("-Dcairn.etcd.bin=$(realpath -- "$CAIRN_ETCD_BIN")")
  [[ -z ${OLDER_ETCD:-} ]] || options+=("-Dcairn.etcd.older=$(realpath -- "$OLDER_ETCD")")
  [[ -z ${WEED_BIN:-} ]] || options+=("-Dcairn.s3.bin=$(realpath -- "$WEED_BIN")")
  mkdir -p "${maven_log%/*}"
  if ! maven "${options[@]}" "$@" 2>&1 | tee "$maven_log" | sed -nuE 's|^\[INFO\] Building (.*) [0-9][^ ]* +(\[[0-9]+/[0-9]+\])$|\2 \1|p'; then
    report_failure
    die "the build or its tests failed; Maven's output is in ${maven_log#"$CAIRN_HOME/"}"
  fi
  class_times >>"$TEST_TIMES"
  count_tests $((SECONDS - began))
}

# Prints the last output of each failed test class, and then Maven's errors.
report_failure() {
  local class
  while read -r class; do
    say "---- the last output of $class ----"
    find "$CAIRN_HOME" -name "$class-output.txt" -exec grep -hv "^[[:space:]]at " {} + | tail -n "$OUTPUT_LINES" || true
  done < <(sed -nE 's/^\[ERROR\] Tests run: .* -- in ([^ ]+)$/\1/p' "$maven_log" | sort -u)
  grep -A 8 -E '<<< (FAILURE|ERROR)!$' "$maven_log" || true
  grep -E '^\[(ERROR|WARNING)\] .' "$maven_log" | tail -n "$ERROR_LINES" || true
}

# count_tests SECONDS: adds up Maven's totals for the modules, and fails if no test ran.
count_tests() {
  awk -v seconds="$1" '/ Tests run: .*Skipped: [0-9]+$/ { run += $4; skipped += $NF }
    END { printf "%d tests passed and %d were skipped, in %d s\n", run - skipped, skipped, seconds; exit run == skipped }' "$maven_log"
}

class_times() { sed -nE 's/.* Time elapsed: ([0-9.,]+) s.* -- in (.*)/\1\t\2/p' "$maven_log" | tr -d , | sort -rn; }

slowest_classes() {
  say "the slowest classes:"
  class_times | awk -v most="$SLOWEST_CLASSES" 'NR <= most { printf "%5d s  %s\n", $1, $2 }'
}

# Prints each module's line coverage from the tests of all modules. Peers in separate processes are not measured.
coverage_report() {
  maven -q -Pcoverage -pl '!ratis-app/bom' jacoco:report
  find "$CAIRN_HOME" -path '*/target/site/jacoco/jacoco.csv' | sort | while read -r report; do
    awk -F, -v page="${report%/*}/index.html" 'NR > 1 { missed += $8; covered += $9 }
      END { if (covered + missed) printf "%3d %% of %5d lines  %s\n", 100 * covered / (covered + missed), covered + missed, page }' "$report"
  done
}
