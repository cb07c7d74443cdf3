# shellcheck shell=bash
# Functions for the figures that the benchmarks report. Sourced by the benchmark scripts.

# median NUMBER...: an argument may hold several numbers, as collected over benchmark rounds.
median() {
  local all="$*"
  tr ' ' '\n' <<<"${all% }" | sort -g \
    | awk -v OFMT=%.10g '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

# field NAME: prints the first integer field with that name, quoted or not, from the JSON on standard input.
field() { sed -n "s/.*\"$1\": *\"\{0,1\}\([0-9]*\).*/\1/p" | sed -n 1p; }
