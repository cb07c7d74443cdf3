#!/usr/bin/env bash
# Tests which parts long-tier.sh runs, in a copy of the scripts whose .ci/run records its calls and runs PART.sh.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp -r "$CAIRN_HOME/scripts" .
mkdir .ci
cat >.ci/run <<'RUN'
#!/bin/sh
printf '%s, ' "$*" >>calls
for part; do :; done
test ! -e "$part.sh" || . "./$part.sh"
RUN
chmod +x .ci/run
git init -q .

commit() { git add "$@" && git -c user.name=test -c user.email=test@example.com commit -qm change; }
tier() { scripts/dev/long-tier.sh peers chaos; }

step "a second run repeats only the part that has failed, until the code changes"
commit .
say false >peers.sh
expect_failure "a failure" '^peers +due +never' tier
rm peers.sh
expect "a second run" '^peers +passed' tier
touch CHANGELOG.md && commit CHANGELOG.md
expect "another changelog" '^chaos +passed' tier
expect "the calls" '^peers, chaos, peers, $' cat calls
mkdir -p docs/guides && touch docs/guides/logs.md && commit docs
expect_failure "another guide" "^chaos +due +$(git rev-parse --short HEAD~2)" scripts/dev/long-tier.sh --status

step "one run builds only once"
rm calls
expect "both parts" '^chaos +passed' tier
expect "the calls" '^peers, --built chaos, $' cat calls

step "a part has not passed if it has skipped a test, or if the code has changed meanwhile"
touch pom.xml && commit pom.xml
say 'echo "NOT RUN: needs a tool"' >peers.sh
expect_failure "a skipped test" '^peers +due' tier
say 'echo change >pom.xml' >peers.sh
expect_failure "an edit" 'the code has changed while the part peers was running' tier
expect_failure "the status of an edit" 'commit your changes first' scripts/dev/long-tier.sh --status
git checkout -q pom.xml
expect_failure "the status afterwards" '^peers +due' scripts/dev/long-tier.sh --status

step "the nightly workflow has a job for each part that hosted runners can run"
parts=$(scripts/test.sh --parts)
parts=${parts/ kubernetes/}
expect "the matrix" "part: \[${parts// /, }\]" cat "$CAIRN_HOME/.github/workflows/nightly.yml"
