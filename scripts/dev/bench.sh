#!/usr/bin/env bash
# Measures speed beside etcd: bench.sh [--short]
# Other benchmarks, each with its own --help: bench.sh logs | quiet | recovery | secure | zookeeper
# Runs three peers and three etcd members (from CAIRN_ETCD_BIN, or else built with Go). Measures the first 30 s after a start, warms
# both until they get no faster, and then runs each workload on both, alternating which goes first. Prints every figure, then the
# table of docs/benchmarks.md. Takes about 25 minutes; --short, one round without further warming, about 5.
# Stop your local cluster first: the peers use its ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=bench/etcd.sh
source "$CAIRN_HOME/scripts/dev/bench/etcd.sh"
# shellcheck source=bench/figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

case ${1:-} in
  logs | quiet | recovery | secure | zookeeper) exec "$CAIRN_HOME/scripts/dev/bench/$1.sh" "${@:2}" ;;
esac

starts=3
rounds=3
seconds=6
warmup=2
warm_turns=10
case ${1:-} in
  '') ;;
  --short) starts=1 rounds=1 seconds=3 warmup=1 warm_turns=0 ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh [--short] | logs [--nats] [--short] | quiet [OPTION...] | recovery [--keys LIST] [--short] | secure [--short] | zookeeper" 2 ;;
esac

# What is measured: words for the table, then the arguments of `cairn bench`. A single client takes turns among leader and followers.
readonly COLD=(
  "first 30 s after a start: linearizable get, 64 clients:get --clients=64"
  "first 30 s after a start: put, 64 clients:put --clients=64"
)
readonly WARM=(
  "put, 1 client:put --clients=1 --conns=3"
  "put, 64 clients:put --clients=64"
  "put, 256 clients:put --clients=256"
  "put, 1000 clients:put --clients=1000"
  "linearizable get, 1 client:get --clients=1 --conns=3"
  "linearizable get, 64 clients:get --clients=64"
  "linearizable get, 256 clients:get --clients=256"
  "serializable get, 64 clients:get --clients=64 --consistency=s"
  "transaction, 64 clients:txn --clients=64"
  "range of 1,000 keys, 16 clients:range --clients=16"
  "put, then list of 10,000 keys in pages of 500, 4 clients:list --clients=4"
  "put seen by 100 watchers, 16 clients:watch --clients=16"
  "lease renewal, 64 clients:renew --clients=64"
  "four gets for each put, 16 clients:mixed --clients=16"
)
readonly START_SECONDS=30 WARM_SECONDS=20 IDLE_SECONDS=10

# On the disk of the checkout, not in /tmp, which may be memory, where an fsync costs nothing.
readonly DIR=$CAIRN_HOME/data/bench
export CAIRN_DATA=$DIR/cairn
declare -Ar ENDPOINTS=([cairn]="127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379" [etcd]="$ETCD_ENDPOINTS")
# By "words/system/figure": what each run gave.
declare -A figures=() start_mb=()

clean_up() {
  "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null || warn "could not stop every peer; see $CAIRN_DATA"
  stop_etcd
  rm -rf "$DIR"
}

start() {
  if [[ $1 == cairn ]]; then
    "$CAIRN_HOME/scripts/start-cluster.sh" 3 >"$DIR/start.out" || die "no cluster: $(cat "$DIR/start.out")"
  else
    start_etcd "$DIR/etcd"
  fi
}

stop() {
  if [[ $1 == cairn ]]; then
    "$CAIRN_HOME/scripts/stop-cluster.sh" --purge >/dev/null
  else
    stop_etcd
    rm -rf "$DIR/etcd"
  fi
}

pids() {
  if [[ $1 == cairn ]]; then cat "$CAIRN_DATA"/n?.pid; else printf '%s\n' "${etcd_pids[@]}"; fi
}

# cpu_ms SYSTEM: CPU time of its three processes so far.
cpu_ms() {
  local pid
  for pid in $(pids "$1"); do
    sed 's/.*) //' "/proc/$pid/stat"
  done | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%d", ticks * 1000 / hz }'
}

# memory_mb SYSTEM: of one of its processes, on average; pages that several share count in part.
memory_mb() {
  local pid
  for pid in $(pids "$1"); do
    grep '^Pss:' "/proc/$pid/smaps_rollup"
  done | awk '{ kb += $2 } END { printf "%d", kb / NR / 1024 }'
}

idle_percent() {
  local cairn etcd
  cairn=$(cpu_ms cairn) etcd=$(cpu_ms etcd)
  sleep "$IDLE_SECONDS"
  awk -v a=$(($(cpu_ms cairn) - cairn)) -v b=$(($(cpu_ms etcd) - etcd)) -v s="$IDLE_SECONDS" 'BEGIN { printf "%.1f : %.1f", a / s / 10, b / s / 10 }'
}

# measure WORDS SYSTEM SECONDS WARMUP ARGUMENT...: keeps and prints requests a second, latencies, and CPU of the servers.
measure() {
  local words=$1 system=$2 duration=$3 warmup=$4 report before requests cpu
  shift 4
  before=$(cpu_ms "$system")
  report=$("$CAIRN_HOME/scripts/cairn" --endpoints="${ENDPOINTS[$system]}" bench "$@" \
    --duration="${duration}s" --warmup="${warmup}s" -w json) || die "cairn bench $* against $system failed: $report"
  cpu=$(($(cpu_ms "$system") - before))
  [[ $(field errors <<<"$report") == 0 ]] || warn "cairn bench $* against $system saw errors: $report"
  requests=$(field requests <<<"$report")
  figures[$words/$system/rate]+="$(field requests_per_second <<<"$report") "
  figures[$words/$system/p50]+="$(field p50_micros <<<"$report") "
  figures[$words/$system/p99]+="$(field p99_micros <<<"$report") "
  # The warm-up costs as much CPU a second as what is measured.
  figures[$words/$system/cpu]+="$((cpu * 1000 * duration / (duration + warmup) / requests)) "
  say "$words: $system: $(last "$words/$system/rate") requests/s, p50 $(last "$words/$system/p50") us," \
    "p99 $(last "$words/$system/p99") us, $(last "$words/$system/cpu") us of CPU a request"
}

last() { awk '{ print $NF }' <<<"${figures[$1]}"; }

median_of() { median "${figures[$1]}"; }

other_first() { mapfile -t systems < <(printf '%s\n' "${systems[@]}" | tac); }

# warm SYSTEM: puts, the slowest path, until a turn is hardly faster than the best before it.
warm() {
  local best=1 rate turn
  for ((turn = 1; turn <= warm_turns; turn++)); do
    measure warming "$1" "$WARM_SECONDS" 0 put --clients=64
    rate=$(last "warming/$1/rate")
    ((rate * 100 >= best * 105)) || break
    best=$rate
  done
}

# ratios WORDS FIGURE: Cairn's to etcd's, from the smallest to the largest of the rounds.
ratios() {
  paste <(tr ' ' '\n' <<<"${figures[$1/cairn/$2]% }") <(tr ' ' '\n' <<<"${figures[$1/etcd/$2]% }") \
    | awk '{ printf "%.2f\n", $1 / ($2 > 0 ? $2 : 1) }' | sort -n | sed -n '1p;$p' | paste -sd ' ' | sed 's/ / to /'
}

row() {
  awk -v words="$1" -v a="$(median_of "$1/cairn/rate")" -v b="$(median_of "$1/etcd/rate")" -v range="$(ratios "$1" rate)" \
    -v p="$(median_of "$1/cairn/p50")" -v q="$(median_of "$1/etcd/p50")" -v r="$(median_of "$1/cairn/p99")" -v s="$(median_of "$1/etcd/p99")" \
    -v c="$(median_of "$1/cairn/cpu")" -v d="$(median_of "$1/etcd/cpu")" 'BEGIN {
      printf "| %s | %d : %d | **%.2f** (%s) | %.1f : %.1f | %.1f : %.1f | %.2f : %.2f |\n",
        words, a, b, a / b, range, p / 1000, q / 1000, r / 1000, s / 1000, c / 1000, d / 1000 }'
}

# plot: the table's ratios as bars, in SVG.
plot() {
  local entry
  for entry in "${COLD[@]}" "${WARM[@]}"; do
    printf '%s\t%s\t%s\n' "${entry%:*}" "$(median_of "${entry%:*}/cairn/rate")" "$(median_of "${entry%:*}/etcd/rate")"
  done | awk -f "$CAIRN_HOME/scripts/dev/bench/plot.awk"
}

require_etcd
[[ -z $(local_peers) ]] || die "there are peers in $CAIRN_DATA; an earlier run was killed? scripts/stop-cluster.sh --purge with CAIRN_DATA=$CAIRN_DATA"
systems=(cairn etcd)
mkdir -p "$DIR"
trap clean_up EXIT
say "beside $("$CAIRN_ETCD_BIN/etcd" --version | sed -n 1p)"

for ((round = 1; round <= starts; round++)); do
  for entry in "${COLD[@]}"; do
    read -r -a arguments <<<"${entry##*:}"
    for system in "${systems[@]}"; do
      start "$system"
      start_mb[$system]=$(memory_mb "$system")
      measure "${entry%:*}" "$system" "$START_SECONDS" 0 "${arguments[@]}"
      # The last clusters stay for the other workloads.
      [[ $round == "$starts" && $entry == "${COLD[-1]}" ]] || stop "$system"
    done
  done
  other_first
done

for system in "${systems[@]}"; do
  warm "$system"
done
for ((round = 1; round <= rounds; round++)); do
  for entry in "${WARM[@]}"; do
    read -r -a arguments <<<"${entry##*:}"
    for system in "${systems[@]}"; do
      measure "${entry%:*}" "$system" "$seconds" "$warmup" "${arguments[@]}"
    done
  done
  other_first
done

say
say "| Cairn : etcd, medians | requests a second | ratio (all rounds) | p50, ms | p99, ms | CPU of three servers a request, ms |"
say "|---|---|---|---|---|---|"
for entry in "${COLD[@]}" "${WARM[@]}"; do
  row "${entry%:*}"
done
say
say "Memory of one server, MB: after the start ${start_mb[cairn]} : ${start_mb[etcd]}, at the end $(memory_mb cairn) : $(memory_mb etcd)"
say "CPU of three idle servers, % of a core: $(idle_percent)"
plot >"$CAIRN_HOME/data/bench.svg"
say "The ratios as a plot: data/bench.svg"
