#!/usr/bin/env bash
# Writes the results of the last run of bench.sh into the documentation: bench.sh publish
# In README.md and docs/internals/benchmarks.md, it replaces the text between <!-- bench: TABLE --> and <!-- end -->.
# It also draws docs/images/failover.svg. The figures of groups that did not run stay as they are.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly BENCH=$CAIRN_HOME/scripts/dev/bench RESULTS=$CAIRN_HOME/data/bench.tsv

case ${1:-} in
  '') ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh publish" 2 ;;
esac
[[ -e $RESULTS ]] || die "there are no results in $RESULTS; run bench.sh first"
grep -q $'^run\t' "$RESULTS" || die "the last run has failed, was interrupted, or had the option --short or --only; run bench.sh again"

fill() { awk -f "$BENCH/tables.awk" "$BENCH/summary.tsv" "$RESULTS" "$1"; }

cd "$CAIRN_HOME"
readme=$(fill README.md)
page=$(fill docs/internals/benchmarks.md)
say "$readme" >README.md
say "$page" >docs/internals/benchmarks.md
grep -q $'^failover\t' "$RESULTS" || exit 0
awk -F'\t' -v OFS='\t' '$1 == "failover" { print $2, $4, $5 }' "$RESULTS" | awk -f "$BENCH/times.awk" >docs/images/failover.svg
