#!/usr/bin/env bash
# Checks that a peer gets few JVM tuning flags, and none of them twice: jvm-flags.sh
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly FLAGS_MAX=14

find_java java
unset CAIRN_GC CAIRN_JAVA_OPTS
for memory in 256MiB 4GiB; do
  # Any readable file stands for the class archive.
  peer_jvm "$CAIRN_HOME" "$CAIRN_DIST" "${BASH_SOURCE[0]}" --memory-limit=$memory
  names=$(printf '%s\n' "${PEER_JVM[@]}" | sed -nE 's/^-XX:[+-]?([^=]*).*/\1/p' | sort)
  (($(wc -l <<<"$names") <= FLAGS_MAX)) || die "a peer with $memory gets more than $FLAGS_MAX -XX flags: $names"
  [[ -z $(uniq -d <<<"$names") ]] || die "a peer with $memory gets these flags twice: $(uniq -d <<<"$names")"
done
say "passed: a peer gets at most $FLAGS_MAX -XX flags"
