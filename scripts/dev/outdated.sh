#!/usr/bin/env bash
# Lists the libraries that have a newer release than the version in pom.xml. Users cannot replace the libraries that are
# shaded into Cairn's jars, so read the release notes of each for security fixes.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=lib/maven.sh
source "$CAIRN_HOME/scripts/dev/lib/maven.sh"

readonly PRERELEASES='(?i).*[.-](alpha|beta|rc|cr|m|ea|preview|snapshot)[.-]?[0-9]*'

require_maven
report=$(mktemp)
trap 'rm -f "$report"' EXIT
# The root POM has a property for the version of every library.
maven -q --non-recursive versions:display-property-updates "-Dmaven.version.ignore=$PRERELEASES" \
  "-Dversions.outputFile=$report" -Dversions.overwriteOutput -Dversions.outputLineWidth=100
grep -q 'netty.version' "$report" || die "Maven has not reported on the libraries: $(<"$report")"
grep -e ' -> ' "$report" || say "no library has a newer release"
