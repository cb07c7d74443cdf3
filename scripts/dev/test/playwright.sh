#!/usr/bin/env bash
# Fetches Playwright, which drives the browser for page.sh, from the npm registry and prints its directory. On failure it
# warns and prints nothing, and the page test is skipped.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

# This package bundles no browsers. It drives the installed Chromium.
readonly PACKAGE=playwright-core@1.66.1

readonly dir=$CAIRN_HOME/target/$PACKAGE
if [[ ! -d $dir ]]; then
  rm -rf "$dir.new"
  mkdir -p "$dir.new"
  if ! npm install --prefix "$dir.new" --no-save --no-audit --no-fund --ignore-scripts "$PACKAGE" >&2; then
    warn "NOT TRIED in a browser: npm cannot fetch $PACKAGE"
    exit 0
  fi
  mv "$dir.new" "$dir"
fi
say "$dir"
