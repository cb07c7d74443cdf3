#!/usr/bin/env bash
# Prints the help of every command and every setting as one page of Markdown, from the current build: reference.sh
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  '') ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: reference.sh" 2 ;;
esac
require_build
find_java javac

printf '# Reference of %s\n\n' "$("$CAIRN_HOME/scripts/start-peer.sh" --version)"
"$JAVA_HOME/bin/java" -cp "$CAIRN_DIST/lib/*" "$CAIRN_HOME/scripts/dev/lib/CommandReference.java"
# shellcheck disable=SC2016 # Markdown
printf '## start-peer.sh\n\n```\n%s\n```\n' "$("$CAIRN_HOME/scripts/start-peer.sh" --help)"
