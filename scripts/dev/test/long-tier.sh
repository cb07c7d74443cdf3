#!/usr/bin/env bash
# Tests which parts long-tier.sh runs, in a copy of the scripts whose .ci/run only records its calls.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp -r "$CAIRN_HOME/scripts" .
mkdir .ci
cat >.ci/run <<'RUN'
#!/bin/sh
printf '%s, ' "$*" >>calls
test ! -e "$1.fails"
RUN
chmod +x .ci/run
git init -q .

commit() { git add "$@" && git -c user.name=test -c user.email=test@example.com commit -qm change; }
tier() { scripts/dev/long-tier.sh peers chaos; }

step "a second run repeats only the part that has failed, until the code changes"
commit .
touch peers.fails
expect_failure "a failure" '^peers +due +never' tier
rm peers.fails
expect "a second run" '^peers +passed' tier
touch README.md && commit README.md
expect "other documentation" '^chaos +passed' tier
expect "the calls" '^peers, chaos, peers, $' cat calls
touch pom.xml && commit pom.xml
expect_failure "other code" "^chaos +due +$(git rev-parse --short HEAD~2)" scripts/dev/long-tier.sh --status

step "one run builds only once"
rm calls
expect "both parts" '^chaos +passed' tier
expect "the calls" '^peers, --built chaos, $' cat calls

step "the nightly workflow has a job for each part"
parts=$(scripts/test.sh --parts)
expect "the matrix" "part: \[${parts// /, }\]" cat "$CAIRN_HOME/.github/workflows/nightly.yml"
