#!/usr/bin/env bash
# Measures the effect of 'cairn backup schedule --continuous' on writes: bench.sh archiving [--short]
# 64 clients put keys into one warmed-up cluster, alternately with and without the schedule. The schedule archives to a
# directory on the same machine. Prints every measurement and the medians.
# Takes about 5 minutes, or 3 with --short. Needs Linux to measure CPU time.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

# Use the checkout's disk: /tmp may be in memory, where fsync is free.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn

rounds=7 warm_seconds=60 seconds=10
case ${1:-} in
  '') ;;
  --short) rounds=4 warm_seconds=40 seconds=8 ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh archiving [--short]" 2 ;;
esac
[[ ! -e $CAIRN_DATA ]] || die "there is a cluster in $CAIRN_DATA; an earlier run was killed? scripts/stop-cluster.sh --purge with CAIRN_DATA=$CAIRN_DATA"

# Keyed by "figure/with" or "figure/without": one number per round.
declare -A figures=()
schedule=

stop_schedule() {
  if [[ -n $schedule ]]; then
    kill "$schedule"
    wait "$schedule" || true
    schedule=
    rm -rf "$DIR/backups"
  fi
}

clean_up() {
  stop_schedule
  "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null || warn "could not stop every peer; see $CAIRN_DATA"
  rm -rf "$DIR"
}
trap clean_up EXIT

# Returns once the first backup is done.
start_schedule() {
  "$CAIRN_HOME/scripts/cairn" backup schedule "$DIR/backups" --continuous >"$DIR/schedule.log" 2>&1 &
  schedule=$!
  until grep -q '^the next backup is due' "$DIR/schedule.log"; do
    ! grep '^failed' "$DIR/schedule.log" || die "the schedule failed"
    sleep 0.2
  done
}

# put SECONDS: prints requests per second.
put() { "$CAIRN_HOME/scripts/cairn" bench put --clients=64 --warmup=0s --duration="$1s" -w json | field requests_per_second; }

# cpu_micros PID...
cpu_micros() {
  local pid
  for pid; do cat "/proc/$pid/stat"; done | awk -v hz="$(getconf CLK_TCK)" '{ t += $14 + $15 } END { printf "%.0f\n", t * 1e6 / hz }'
}

# measure with|without
measure() {
  local rate peers own
  [[ $1 == without ]] || start_schedule
  peers=$(cpu_micros "${pids[@]}") own=$(cpu_micros ${schedule:+"$schedule"})
  rate=$(put "$seconds")
  # Convert to nanoseconds of CPU time per put.
  peers=$((($(cpu_micros "${pids[@]}") - peers) * 1000 / (rate * seconds)))
  own=$((($(cpu_micros ${schedule:+"$schedule"}) - own) * 1000 / (rate * seconds)))
  stop_schedule
  figures[rate/$1]+="$rate " figures[peers/$1]+="$peers " figures[own/$1]+="$own "
  say "$1 archiving: $rate puts/s; CPU for each: $peers ns on the peers, $own ns in the schedule"
}

# row WORDS FIGURE
row() {
  awk -v words="$1" -v a="$(median "${figures[$2/with]}")" -v b="$(median "${figures[$2/without]}")" \
    'BEGIN { printf "| %s | %d | %d | %s |\n", words, a, b, b ? sprintf("**%.3f**", a / b) : "" }'
}

mkdir -p "$DIR"
"$CAIRN_HOME/scripts/start-cluster.sh" 3 >/dev/null
pids=("$(peer_pid n1)" "$(peer_pid n2)" "$(peer_pid n3)")
start_schedule
put "$warm_seconds" >/dev/null
stop_schedule
turns=(without with)
for ((round = 1; round <= rounds; round++)); do
  measure "${turns[0]}"
  measure "${turns[1]}"
  turns=("${turns[1]}" "${turns[0]}")
done

say
say "| medians, 64 clients | with archiving | without | ratio |"
say "|---|---|---|---|"
row "puts a second" rate
row "CPU of the peers for each put, ns" peers
row "CPU of the schedule for each put, ns" own
