# shellcheck shell=bash
# Functions for the figures that the benchmarks report. Sourced by the benchmark scripts.

# median NUMBER...: an argument may hold several numbers, as collected over benchmark rounds.
median() {
  local all="$*"
  tr ' ' '\n' <<<"${all% }" | sort -g \
    | awk -v OFMT=%.10g '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

# field NAME: the whole number under that name in the JSON on standard input, quoted or not.
field() { sed -n "s/.*\"$1\": *\"\{0,1\}\([0-9]*\).*/\1/p" | sed -n 1p; }
