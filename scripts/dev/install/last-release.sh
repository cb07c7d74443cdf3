#!/usr/bin/env bash
# Prints the directory of a built checkout of the last release. The first call builds it in target/, which needs the git
# history and Maven's repository.
#   LAST_RELEASE  a built checkout of that release, to use instead
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/commit.sh
source "$CAIRN_HOME/scripts/dev/lib/commit.sh"

# Version 2.0.0.
readonly COMMIT=8932feedd

if [[ -n ${LAST_RELEASE:-} ]]; then
  realpath -e -- "$LAST_RELEASE"
else
  build_commit "$COMMIT"
fi
