#!/usr/bin/env bash
# Measures the speed of logs: bench.sh logs [--nats] [--short]
# Runs three peers and three etcd members (from CAIRN_ETCD_BIN, or else built with Go), warms them, and runs three rounds of appends
# and puts, each through another server. Then it reads a log of 10 million records. Prints every figure, then the tables of
# docs/benchmarks.md.
# --nats adds three servers of NATS JetStream (from NATS_BIN, or else built with Go); the run then takes about 5 minutes.
# --short only shows that everything runs. Stop your local cluster first: the peers use its ports.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=clusters.sh
source "$CAIRN_HOME/scripts/dev/bench/clusters.sh"
# shellcheck source=nats.sh
source "$CAIRN_HOME/scripts/dev/bench/nats.sh"
# shellcheck source=figures.sh
source "$CAIRN_HOME/scripts/dev/bench/figures.sh"

logs=(cairn)
rounds=3 seconds=3 warmup=2 warm_seconds=8 long_records=10000000
for argument; do
  case $argument in
    --nats) logs=(cairn nats) ;;
    --short) rounds=1 seconds=2 warm_seconds=0 long_records=100000 ;;
    -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
    *) die "unknown argument $argument; usage: bench.sh logs [--nats] [--short]" 2 ;;
  esac
done

readonly SOURCES=$CAIRN_HOME/scripts/dev/bench/logs
declare -Ar SERVERS=([cairn]="${ENDPOINTS[cairn]}" [etcd]="${ENDPOINTS[etcd]}" [nats]="$NATS_ENDPOINTS")
# By "system/workload/figure": what each round gave.
declare -A figures=()

clean_up() {
  drop_clusters
  stop_nats
  rm -rf "$DIR"
}

# load CLASS ARGUMENT...: in a JVM that is set up as that of `cairn bench`.
load() { "$JAVA_HOME/bin/java" "${CLI_JVM[@]}" -cp "$CAIRN_DIST/lib/*:$DIR/lib/*:$DIR" "$@"; }

# run SYSTEM WORKLOAD WARMUP SECONDS ROUND: prints a report in JSON. In three rounds, writer and follower each use every server once.
run() {
  local servers
  IFS=, read -r -a servers <<<"${SERVERS[$1]}"
  if [[ $1 == etcd ]]; then
    "$CAIRN_HOME/scripts/cairn" --endpoints="$ETCD_ENDPOINTS" bench put --clients="$2" --warmup="$3s" --duration="$4s" -w json
  else
    load "${1^}Load" "${servers[$5 % 3]}" "${servers[($5 + 1) % 3]}" "$2" "$3" "$4"
  fi
}

# measure SYSTEM WORKLOAD ROUND
measure() {
  local report figure
  report=$(run "$1" "$2" "$warmup" "$seconds" "$3") || die "$2 against $1 failed: $report"
  [[ $(field errors <<<"$report") == 0 ]] || die "$2 against $1 saw errors: $report"
  for figure in requests_per_second p50_micros p99_micros; do
    figures[$1/$2/$figure]+="$(field "$figure" <<<"$report") "
  done
  say "$1 $2: $report"
}

# row WORDS SYSTEM/WORKLOAD FIGURE BASE: the ratio is that of the figure to the same figure of the workload BASE.
row() {
  [[ -n ${figures[$2/$3]:-} ]] || return 0
  awk -v words="$1" -v rate="$(median "${figures[$2/requests_per_second]}")" -v p50="$(median "${figures[$2/p50_micros]}")" \
    -v p99="$(median "${figures[$2/p99_micros]}")" -v a="$(median "${figures[$2/$3]}")" -v b="$(median "${figures[$4/$3]}")" \
    'BEGIN { printf "| %s | %d | %.1f | %.1f | **%.2f** |\n", words, rate, p50 / 1000, p99 / 1000, a / b }'
}

require_clusters
cli_jvm "$CAIRN_HOME" "" bench
mkdir -p "$DIR"
trap clean_up EXIT
start_cluster cairn
start_cluster etcd
say "beside $("$CAIRN_ETCD_BIN/etcd" --version | sed -n 1p)"
sources=("$SOURCES"/{LogLoad,CairnLoad,ReadCost}.java)
if [[ ${logs[-1]} == nats ]]; then
  require_nats
  mvn -B -q -f "$SOURCES/pom.xml" dependency:copy-dependencies -DoutputDirectory="$DIR/lib"
  sources+=("$SOURCES/NatsLoad.java")
  start_nats "$DIR/nats"
  say "beside $("$NATS_BIN/nats-server" --version)"
fi
"$JAVA_HOME/bin/javac" -proc:none -cp "$CAIRN_DIST/lib/*:$DIR/lib/*" -d "$DIR" "${sources[@]}"

# Only Cairn's servers have a JIT compiler. Each of them has to serve clients to get warm.
if ((warm_seconds > 0)); then
  for round in 1 2 3; do
    run cairn threads 0 "$warm_seconds" "$round" >/dev/null
  done
fi
for ((round = 1; round <= rounds; round++)); do
  measure etcd 64 "$round"
  for workload in threads window follow; do
    for system in "${logs[@]}"; do
      measure "$system" "$workload" "$round"
    done
  done
  measure cairn put "$round"
done
stop_etcd
stop_nats
costs=$(load ReadCost 127.0.0.1:2379 "$long_records")

say
say "| medians | a second | p50, ms | p99, ms | rate to etcd's |"
say "|---|---|---|---|---|"
row "etcd: put, 64 clients" etcd/64 requests_per_second etcd/64
row "append, 64 threads that each wait" cairn/threads requests_per_second etcd/64
row "append, 4,096 in flight" cairn/window requests_per_second etcd/64
row "NATS: publish, 64 threads that each wait" nats/threads requests_per_second etcd/64
row "NATS: publish, 4,096 in flight" nats/window requests_per_second etcd/64
say
say "| medians, one at a time | a second | p50, ms | p99, ms | p50 to a put's |"
say "|---|---|---|---|---|"
row "put" cairn/put p50_micros cairn/put
row "append, until a follower has the record" cairn/follow p50_micros cairn/put
row "NATS: publish, until a consumer has the message" nats/follow p50_micros cairn/put
say
awk -v records="$long_records" \
  '{ printf "Reading from the start, ns a record: %d in a log of 10000, %d in one of %d; ratio **%.2f**\n", $1, $2, records, $2 / $1 }' <<<"$costs"
