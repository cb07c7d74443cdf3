# shellcheck shell=bash
# Assertions on command output. Sourced after common.sh.

SETTLE_SECONDS=60

step() { say "- $*"; }

quietly() { "$@" >/dev/null 2>&1; }

# expect WHAT PATTERN COMMAND...: the command succeeds and prints a line that matches.
expect() {
  local what=$1 pattern=$2 output
  shift 2
  output=$("$@" 2>&1) || die "$what: '$*' failed: $output"
  grep -qE -- "$pattern" <<<"$output" || die "$what: '$*' should print $pattern, but printed: $output"
}

# expect_failure WHAT PATTERN COMMAND...: the command fails and prints a line that matches.
expect_failure() {
  local what=$1 pattern=$2 output
  shift 2
  if output=$("$@" 2>&1); then
    die "$what: '$*' should fail, but printed: $output"
  fi
  grep -qE -- "$pattern" <<<"$output" || die "$what: '$*' should print $pattern, but printed: $output"
}

# eventually COMMAND...: retries until it succeeds, for as long as a cluster may need to settle.
eventually() {
  local deadline=$((SECONDS + SETTLE_SECONDS))
  until "$@"; do
    ((SECONDS < deadline)) || die "still failing after $SETTLE_SECONDS s: $*"
    sleep 0.5
  done
}
