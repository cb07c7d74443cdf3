#!/usr/bin/env bash
# Runs the parts of the long tier that have not passed on the current code: long-tier.sh [--status] [PART...]
# It records each part that passes, so it resumes where an interrupted run stopped. It continues after a part has
# failed, and finally prints the last passing commit of each part. A change to the documentation alone keeps the results.
#   --status   only print the last passing commits
#   PART...    consider only these parts (scripts/test.sh --help lists them)
# Exits with 1 unless all these parts have passed on the current code. Needs root, and no uncommitted changes.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

cd "$CAIRN_HOME"
readonly CODE=(pom.xml statemachine ratis-app scripts conf .ci .mvn)
# Each line has a part, the commit on which it passed, the hash of that commit's code, and the duration in seconds.
RESULTS=$(git rev-parse --git-path cairn-long-tier)
CURRENT=$(git ls-tree HEAD -- "${CODE[@]}" | git hash-object --stdin)
readonly RESULTS CURRENT

has_passed() { grep -qs "^$1 [0-9a-f]* $CURRENT " "$RESULTS"; }

# A part that has passed shows that the build is complete, so the following parts reuse it.
build_options=()
run() {
  local began=$SECONDS commit
  commit=$(git rev-parse --short HEAD)
  if .ci/run "${build_options[@]}" "$1"; then
    build_options=(--built)
    say "$1 $commit $CURRENT $((SECONDS - began))" >>"$RESULTS"
  else
    warn "the part $1 has failed"
  fi
}

print_status() {
  local commit seconds state=due
  if has_passed "$1"; then state=passed; fi
  read -r _ commit _ seconds < <(grep -s "^$1 " "$RESULTS" | tail -n 1) || true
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
  [[ " ${all[*]} " == *" $part "* ]] || die "unknown part $part; usage: long-tier.sh [--status] [PART...]" 2
done

if [[ -z $only_status ]]; then
  [[ -z $(git status --porcelain -- "${CODE[@]}") ]] || die "commit your changes first, because the results are recorded by commit" 2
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
