#!/usr/bin/env bash
# Compiles the Java programs of scripts/dev that use Cairn's API: programs.sh
# Maven does not build them, and only the long tier and the benchmarks run them. Without this check, an API change could
# break them unnoticed.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

# These need the shaded jars, an earlier release, or libraries that only their own tests download.
readonly EXCLUDED='/(EmbeddedProbe|JoinProbe|Junit|Spring|Races|untyped/Ledger)\.java$'

require_build
find_java javac
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
mapfile -t programs < <(grep -rl --include='*.java' '^import io\.cairn\.' "$CAIRN_HOME/scripts/dev" | grep -vE "$EXCLUDED")
"$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -d "$classes" \
  -cp "$CAIRN_DIST/lib/*:$CAIRN_HOME/ratis-app/embedded/target/classes" \
  -sourcepath "$(dirname "${programs[@]}" | sort -u | paste -sd :)" "${programs[@]}"
say "passed: ${#programs[@]} programs compile"
