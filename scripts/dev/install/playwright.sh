#!/usr/bin/env bash
# Fetches Playwright, which drives the browser for page.sh, from the npm registry and prints its directory.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

# This package bundles no browsers. It drives the installed Chromium.
readonly PACKAGE=playwright-core@1.66.1

readonly dir=$CAIRN_HOME/target/$PACKAGE
if [[ ! -d $dir ]]; then
  rm -rf "$dir.new"
  mkdir -p "$dir.new"
  npm install --prefix "$dir.new" --no-save --no-audit --no-fund --ignore-scripts "$PACKAGE" >&2 ||
    die "npm cannot fetch $PACKAGE"
  mv "$dir.new" "$dir"
fi
say "$dir"
