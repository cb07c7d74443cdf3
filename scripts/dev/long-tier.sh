#!/usr/bin/env bash
# Runs the parts of the long tier that have not passed on the current code: long-tier.sh [--status] [PART...]
# It records each part that passes, so it resumes where an interrupted run stopped. It continues after a part has
# failed, and finally prints the last passing commit of each part. A part that skips a test for lack of a tool has not
# passed. The README, the guides and the reference count as code, because the tests run their examples.
#   --status   only print the last passing commits
#   PART...    consider only these parts (scripts/test.sh --help lists them)
# Exits with 1 unless all these parts have passed on the current code. Needs root, and no uncommitted changes.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

cd "$CAIRN_HOME"
readonly CODE=(pom.xml statemachine ratis-app scripts conf .ci .mvn README.md docs/tutorial.md docs/guides docs/reference)
# How the test scripts report that a tool is missing.
readonly SKIPPED='NOT (RUN|TRIED|CHECKED|COMPARED)'

code_hash() {
  [[ -z $(git status --porcelain -- "${CODE[@]}") ]] || die "commit your changes first, because the results are recorded by commit" 2
  git ls-tree HEAD -- "${CODE[@]}" | git hash-object --stdin
}

# run PART: a part that has passed shows that the build is complete, so the following parts reuse it.
run() {
  local began=$SECONDS
  if ! .ci/run "${build_options[@]}" "$1" 2>&1 | tee "$RESULTS.log"; then
    warn "the part $1 has failed"
    return
  fi
  build_options=(--built)
  [[ $(code_hash) == "$CURRENT" ]] || die "the code has changed while the part $1 was running" 2
  if grep -E "$SKIPPED" "$RESULTS.log"; then
    warn "the part $1 is incomplete"
  else
    say "$1 $(git rev-parse --short HEAD) $CURRENT $((SECONDS - began))" >>"$RESULTS"
  fi
}

# last_pass PART [HASH]: prints the part's last result, and fails if there is none.
last_pass() { grep -s "^$1 [0-9a-f]* ${2:-}" "$RESULTS" | tail -n 1; }

has_passed() { last_pass "$1" "$CURRENT" >/dev/null; }

print_status() {
  local commit seconds state=due
  if has_passed "$1"; then state=passed; fi
  read -r _ commit _ seconds < <(last_pass "$1" "$CURRENT" || last_pass "$1") || true
  printf '%-12s %-8s %-12s %s\n' "$1" "$state" "${commit:-never}" "${seconds:+$seconds s}"
}

only_status=
case ${1:-} in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  --status) only_status=yes; shift ;;
esac
read -r -a all < <(scripts/test.sh --parts)
parts=("$@")
((${#parts[@]} > 0)) || parts=("${all[@]}")
for part in "${parts[@]}"; do
  [[ $part != *' '* && " ${all[*]} " == *" $part "* ]] || die "unknown part $part; usage: long-tier.sh [--status] [PART...]" 2
done

# Each line has a part, the commit on which it passed, the hash of that commit's code, and the duration in seconds.
RESULTS=$(git rev-parse --git-path cairn-long-tier)
CURRENT=$(code_hash)
readonly RESULTS CURRENT

if [[ -z $only_status ]]; then
  # Some parts handle Ctrl-C and exit with an error, after which the shell would start the next part.
  trap 'exit 130' INT
  build_options=()
  for part in "${parts[@]}"; do
    has_passed "$part" || run "$part"
  done
fi

code=0
printf '%-12s %-8s %-12s %s\n' PART STATE "LAST PASS" DURATION
for part in "${parts[@]}"; do
  print_status "$part"
  has_passed "$part" || code=1
done
exit "$code"
