#!/usr/bin/env bash
# Compares Cairn's performance with ZooKeeper: bench.sh zookeeper
# Runs three peers and three ZooKeeper servers (fetched with Maven) on the same JDK, and warms up both with puts for 90 s.
# It then runs each workload alternately on the two systems, each through its own client.
# Prints every figure and the medians. Takes about 6 minutes.
# Stop your local cluster first, because the benchmark uses the same ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

case ${1:-} in
  '') ;;
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  *) die "unknown argument $1; usage: bench.sh zookeeper" 2 ;;
esac

# shellcheck source=clusters.sh
source "$CAIRN_HOME/scripts/dev/bench/clusters.sh"

readonly ROUNDS=3 ROUND_SECONDS=4
# On two cores, the JVMs of three peers optimize their code for more than a minute.
readonly WARM_SECONDS=90
# Each element has the form LABEL:WORKLOAD:CLIENTS.
readonly WORKLOADS=("put, 1 client:put:1" "put, 64 clients:put:64" "linearizable get (sync and get), 64 clients:get:64" "local get, 64 clients:local:64")
declare -A figures=()

# zookeeper WORKLOAD CLIENTS SECONDS: prints requests per second.
zookeeper() { zookeeper_load "$@"; }

# cairn WORKLOAD CLIENTS SECONDS: prints requests per second.
cairn() {
  local workload=("$1") report
  [[ $1 != local ]] || workload=(get --consistency=s)
  report=$("$CAIRN_HOME/scripts/cairn" --endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 bench "${workload[@]}" --clients="$2" \
    --duration="$3s" --warmup=0s -w json)
  [[ $(field errors <<<"$report") == 0 ]] || die "cairn bench $1 saw errors: $report"
  field requests_per_second <<<"$report"
}

require_clusters
trap 'drop_clusters; rm -rf "$DIR"' EXIT
start_cluster cairn
cairn put 64 "$WARM_SECONDS" >/dev/null
start_cluster zookeeper
zookeeper put 64 "$WARM_SECONDS" >/dev/null

systems=(cairn zookeeper)
for ((round = 1; round <= ROUNDS; round++)); do
  for entry in "${WORKLOADS[@]}"; do
    IFS=: read -r words workload clients <<<"$entry"
    for system in "${systems[@]}"; do
      rate=$("$system" "$workload" "$clients" "$ROUND_SECONDS")
      figures[$words/$system]+="$rate "
      say "$words: $system: $rate requests/s"
    done
  done
  systems=("${systems[1]}" "${systems[0]}")
done

say
say "| Cairn : ZooKeeper, medians | requests a second | ratio |"
say "|---|---|---|"
for entry in "${WORKLOADS[@]}"; do
  words=${entry%%:*}
  awk -v words="$words" -v a="$(median "${figures[$words/cairn]}")" -v b="$(median "${figures[$words/zookeeper]}")" \
    'BEGIN { printf "| %s | %d : %d | **%.2f** |\n", words, a, b, a / b }'
done
