#!/usr/bin/env bash
# Compares Cairn's performance with other systems: bench.sh [--short] [--rounds=N] [--with=COMMIT | --only=COMMIT] [GROUP...]
# Prints a table for each group on standard output, and each single measurement on standard error. Afterwards,
# `bench.sh publish` writes the results into README.md and docs/internals/benchmarks.md.
# Each group starts its own clusters and takes a few minutes. Where possible, the clusters of all systems run at the same
# time and take turns of a few seconds, so that the noise of the machine affects them equally.
# The default groups, whose results are published:
#   failover   the pause of writes when the leader is killed or frozen, compared with etcd, ZooKeeper, Kafka and JetStream
#   lasting    the pause of writes during each lasting fault (needs root, nftables and strace)
#   restart    recovery after all servers or one follower were killed, compared with etcd and ZooKeeper
#   transfer   recovery of a wiped peer, a backup and a restore with 1 GiB of records, compared with a plain copy
#   logs       appends, and the latency until a subscriber has a record, compared with Kafka and NATS JetStream
#   jobs       consumers, a log for each of 100,000 entities, replays, and a state machine with state, compared with
#              Kafka and JetStream
#   queue      empty jobs of a work queue, and the time until a job starts, compared with JetStream
#   embedded   commands that increment one of 100,000 counters in an embedded cluster, compared with SOFAJRaft and Aeron Cluster
#   zookeeper  puts and gets, compared with ZooKeeper
#   small      puts, transactions and gets with 1 to 1,000 clients, compared with etcd (as are the following groups)
#   size       large values
#   start      the first 15,000 puts after startup, and the first 10 s of a single writer
#   million    a million keys: disk usage, reads, a snapshot and recovery
#   flood      the latency of a quiet client while another client floods the leader
# Further groups, which run only if you name them:
#   wide       the jobs with a million entities and keys, and records of 64 B
#   bulky      the jobs with 10,000 entities and keys, and records of 4 KiB
#   distance   puts and a follower's catch-up, with a round-trip time of 50 ms between peers, compared with etcd
#   age        ranges and lists of overwritten keys, and the first key after many were deleted, compared with etcd
#   api        watches, leases and other calls, compared with etcd
#   bytes      write amplification while the fifth GiB is appended to 16 logs, and reads of a long log
#   huge       recovery of a wiped peer with 10 GB of records (needs 45 GB of disk)
#   files      the CPU time of appends to stores of 8 GiB and 800 GiB, which are imitated by their number of files
#   terabytes  snapshots, recovery, a check, backups and a restore of a store of 4 TiB, imitated likewise
#   expiry     disk usage while 10 GB are appended, of which nine tenths expire
#   idle       memory usage after a load, the threads and CPU time of idle peers, and one CLI call
#   warmup     one writer in the first minute and after three minutes, and a restart then
#   steady     throughput after five minutes of writes, when the JIT compiler has finished
# Options:
#   --with=COMMIT  add a build of another commit to the systems that are compared
#   --only=COMMIT  compare only with a build of that commit
#   --short        only check that everything runs
# Exits with 1 if a measurement or a group failed.
# Needs curl, Maven and Go. Go builds etcd, its load generator, Toxiproxy and NATS.
# Stop your local cluster first, because the benchmark uses the same ports.
# Other benchmarks, each with its own --help: bench.sh recovery | history | large | soak | secure | archiving
set -euo pipefail
export LC_ALL=C
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

readonly BENCH=$CAIRN_HOME/scripts/dev/bench
case ${1:-} in
  publish | recovery | history | large | soak | secure | archiving) exec "$BENCH/$1.sh" "${@:2}" ;;
esac

# shellcheck source=bench/clusters.sh
source "$BENCH/clusters.sh"
# shellcheck source=bench/figures.sh
source "$BENCH/figures.sh"
# shellcheck source=bench/turns.sh
source "$BENCH/turns.sh"
# shellcheck source=bench/loads.sh
source "$BENCH/loads.sh"
# shellcheck source=bench/drivers.sh
source "$BENCH/drivers.sh"
# shellcheck source=bench/outages.sh
source "$BENCH/outages.sh"
# shellcheck source=bench/failover.sh
source "$BENCH/failover.sh"
# shellcheck source=bench/floods.sh
source "$BENCH/floods.sh"
# shellcheck source=bench/stores.sh
source "$BENCH/stores.sh"

# A * marks the rows that use etcd's load generator. The number after `generate` is the minimum number of requests per
# measurement. Groups with a single client vary the most, so they run more rounds.

group_failover() {
  local killed="pause of writes when the leader is killed" frozen="pause of writes when the leader freezes" round system
  # Election timeouts are random, so this group needs more rounds.
  local rounds=$((2 * rounds - 1)) kills=$((shrink > 1 ? 1 : 10))
  compile_probe
  # Run one system at a time, because a server that restarts takes CPU time from the others.
  for system in "${systems[@]}"; do
    start_cluster "$system"
    for ((round = 1; round <= kills; round++)); do
      outage "$killed" "$system" "$round" leader_killed
    done
    for ((round = 1; round <= rounds; round++)); do
      outage "$frozen" "$system" "$round" leader_frozen
    done
    drop_clusters
  done
  show "$killed" ms
  show "$frozen" ms
}

group_lasting() {
  local fault pause
  systems=(cairn)
  "$CAIRN_HOME/scripts/dev/chaos.sh" --pauses >"$DIR/pauses" || die "chaos.sh has failed: $(<"$DIR/pauses")"
  while IFS=$'\t' read -r fault pause; do
    record "$fault" cairn 1 "ms $pause"
    show "$fault" ms
  done <"$DIR/pauses"
}

group_flood() {
  local seconds=$((20 / shrink)) flood user=()
  each start_cluster
  warm mixed --clients=64
  for flood in ranges writes logins; do
    if [[ $flood == logins ]]; then
      each enable_users
      user=(--user=root:secret)
    fi
    once "p99 latency during a flood of $flood" p99 flooded "$flood" "${user[@]}"
    show "p99 latency during a flood of $flood" p50 "p50 latency during a flood of $flood"
    show "p99 latency during a flood of $flood" errors "failed requests during a flood of $flood"
    show "p99 latency during a flood of $flood" rate "$flood that the flooding client completes"
  done
}

group_zookeeper() {
  each start_cluster
  # On two cores, the JVMs of three servers optimize their code for a minute.
  seconds=$((30 / shrink)) each own_client put 64
  seconds=$((40 / shrink)) each own_client put 1
  row "put, 1 client" rate own_client put 1
  row "put, 64 clients" rate own_client put 64
  row "linearizable get (sync and get in ZooKeeper), 64 clients" rate own_client get 64
  row "local get, 64 clients" rate own_client local 64
  take_turns
}

group_logs() {
  local rounds=$((2 * rounds - 1))
  each start_log_server
  each append 256 4096 "$warm_seconds"
  each append 256 64 "$warm_seconds"
  # Warm up with single records, because large batches rarely run the code that executes once per Raft log entry. Each
  # subscriber connects to the next server.
  for _ in first second third; do
    each follow $((warm_seconds * 5 / 2))
  done
  row "append of 256 B, one at a time" rate append 256 1
  row "append of 256 B, until a subscriber receives it" rate follow
  row "append of 256 B, 64 in flight" rate append 256 64
  row "append of 256 B, 4,096 in flight" rate append 256 4096
  row "append of 256 B of JSON, 4,096 in flight" rate append_json 256 4096
  row "append of 16 KiB, 256 in flight" rate append 16384 256
  row "append of 16 KiB of JSON, 256 in flight" rate append_json 16384 256
  take_turns
  without base
  each append_labelled 256 4096 "$warm_seconds"
  row "append of 256 B with two headers and a tag, 64 in flight" rate append_labelled 256 64
  row "append of 256 B with two headers and a tag, 4,096 in flight" rate append_labelled 256 4096
  take_turns
}

# compare_jobs ENTITIES BYTES RECORDS: the last number is the length of the log that is replayed and consumed.
compare_jobs() {
  each start_jobs
  each fill_jobs $(($1 / shrink)) "$2" $(($3 / shrink))
  each job append "$warm_seconds"
  row "append to one of the entities, 1,000 in flight" rate job append
  row "replay of one log" rate job replay
  row "replay of all entities in commit order" rate job replay-entities
  row "consume with a stored position" rate job consume
  take_turns
  (
    without nats
    row "consume and append one record for each, exactly once" rate job transform
    take_turns
  )
  without kafka
  each job load "$warm_seconds"
  row "load one entity, one at a time" rate job load
  take_turns
  without nats
  each job fill-keys
  row "command that reads and writes a key, 1,000 in flight" rate job command
  row "query that reads a key, 1,000 in flight" rate job query
  row "asynchronous put, 1,000 in flight" rate job put
  row "asynchronous get, 1,000 in flight" rate job get
  take_turns
}

group_jobs() { compare_jobs 100000 256 1000000; }

group_queue() {
  without base
  each start_queue
  each queue drain $((40000 / shrink)) 64
  each queue latency $((warm_seconds * 2))
  row "empty job, 8 at a time" rate queue drain $((4000 / shrink)) 8
  row "empty job, 64 at a time" rate queue drain $((20000 / shrink)) 64
  row "empty job, 256 at a time" rate queue drain $((20000 / shrink)) 256
  row "from an append to the start of its job" p50 queue latency "$seconds"
  take_turns
}

group_wide() { report_seconds=900 compare_jobs 1000000 64 1000000; }

group_bulky() { compare_jobs 10000 4096 50000; }

group_bytes() {
  local settle_seconds=60 written="written for each byte appended"
  each start_log_server
  each spread $((4096 / shrink))
  once "$written" written amplification $((1024 / shrink))
  show "$written" copied "new files for each byte appended"
  once "records read a second, of a log of 10,000" rate read_cost 10000
  once "the same, of a log of 10 million" rate read_cost $((10000000 / shrink))
}

group_distance() {
  require_toxiproxy
  delay_peers 50
  each start_cluster
  # With network latency, the peers commit fewer entries per second, so the JIT warm-up takes longer.
  warm_seconds=$((warm_seconds * 2)) warm put --clients=256
  row "put, 64 clients*" rate generate 2000 put --clients=64
  row "put, 16 clients at 50 per second: p50*" p50 generate 150 put --clients=16 --rate=50
  take_turns
  row "a follower catches up 25 MB" ms catch_up 25000000
  take_turns
  row "put of 64 KiB, 64 clients*" rate generate 640 put --clients=64 --val-size=65536
  row "put of 64 KiB, 1,000 clients*" rate generate 2000 put --clients=1000 --val-size=65536
  take_turns
}

group_size() {
  each start_cluster
  warm put --clients=64
  row "put of 8 KiB, 64 clients*" rate generate 5000 put --clients=64 --val-size=8192
  row "put of 128 KiB, 16 clients*" rate generate 500 put --clients=16 --val-size=131072
  take_turns
  once "memory of one server after large values" mb memory
}

group_million() {
  local seconds=1 settle_seconds=20
  each start_cluster
  once "writing a million keys" ms fill keys/ $((1000000 / shrink))
  once "size of a snapshot, or of etcd's database" mb store_size
  once "size of the data directory" mb directory_size
  row "first key, with the count of all keys*" p50 generate 10 range keys/ --prefix --limit=1
  row "list of 100,000 keys*" p50 generate 10 range keys/000 --prefix --clients=1 --conns=1
  take_turns
  once "memory of one server with a million keys" mb memory
  in_rounds "one follower killed, until it serves a linearizable read" follower_killed
  without etcd
  in_rounds "one follower wiped, until it serves a linearizable read" follower_wiped_at_rest
  in_rounds "taking a snapshot" snapshot_taken
}

group_age() {
  # Measure for longer, because each list is slow.
  local seconds=3
  local fresh="first key of a new prefix*" deleted="first key after 100,000 were deleted*" compacted="the same after a compaction*"
  each start_cluster
  warm put --clients=64
  row "range of 1,000 overwritten keys, 16 clients" rate cairn_bench range --clients=16
  row "put, then list of 10,000 keys in pages of 500, 4 clients" rate cairn_bench list --clients=4
  take_turns

  seconds=1
  each drain new/ 0
  each drain old/ $((100000 / shrink))
  each generate_exactly $((30000 / shrink)) range new/ --prefix --limit=1 --clients=8
  row "$fresh" p50 generate 30 range new/ --prefix --limit=1
  row "$deleted" p50 generate 30 range old/ --prefix --limit=1
  take_turns
  each compact
  row "$compacted" p50 generate 30 range old/ --prefix --limit=1
  take_turns
  show_growth "after the deletes, to a new prefix" "$deleted" "$fresh"
  show_growth "after the compaction, to a new prefix" "$compacted" "$fresh"
}

group_small() {
  local rounds=$((2 * rounds - 1)) stm=(stm --clients=32 --keys=1000 --keys-per-txn=2 --isolation=s)
  each start_cluster
  warm put --clients=64
  # Warm up with one client, because large batches rarely run the code that executes once per Raft log entry.
  warm_seconds=$((warm_seconds * 4)) warm put --clients=1 --conns=3
  each control put key "$(printf '%256s' '')"
  each generate_exactly $((200000 / shrink)) range key --clients=64
  each generate_exactly $((10000 / shrink)) "${stm[@]}"
  row "put, 1,000 clients*" rate generate 15000 put --clients=1000
  row "put, 64 clients*" rate generate 8000 put --clients=64
  row "put, 8 clients*" rate generate 3000 put --clients=8
  row "put, 1 client*" rate generate 1000 put --clients=1 --conns=1
  row "read-modify-write transaction (stm), 32 clients*" rate generate 3000 "${stm[@]}"
  row "linearizable get, 1 client*" rate generate 2000 range key --clients=1 --conns=1
  row "linearizable get, 64 clients*" rate generate 15000 range key --clients=64
  take_turns
  once "memory of one server after these loads" mb memory
}

group_start() {
  local words="the first 15,000 puts, 64 clients*" single="appends of 256 B in the first 10 s, one at a time" round system
  for ((round = 1; round <= rounds; round++)); do
    for system in $(in_order "$round"); do
      start_cluster "$system"
      turn "$words" "$system" "$round" generate_exactly $((15000 / shrink)) put --clients=64
      drop_clusters
    done
  done
  show "$words" rate
  show "$words" p99 "p99 latency of these puts*"
  without etcd
  # The client's JIT compilers would otherwise use half of the CPU for minutes.
  driver_flags=(-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.05)
  for system in "${systems[@]}"; do
    start_log_server "$system"
    append "$system" 256 1 "$warm_seconds" >/dev/null
    for ((round = 1; round <= rounds; round++)); do
      # The client keeps running, so that only the peers are cold.
      kill_all "$system"
      rm -rf "${DIR:?}/$system"/n[123]
      start_cluster "$system"
      turn "$single" "$system" "$round" append 256 1 10
    done
    drop_clusters
  done
  show "$single" rate
}

group_steady() {
  local system minutes=5 single="append of 256 B, one at a time" many="put, 64 clients*" round
  # Run one system at a time. Otherwise the idle system would get extra time for JIT compilation.
  for system in "${systems[@]}"; do
    start_log_server "$system"
    for ((round = 1; round <= minutes; round++)); do
      append "$system" 256 1 $((30 / shrink)) >/dev/null
      warm_seconds=$((30 / shrink)) warm_one "$system" put --clients=64 >/dev/null
    done
    for ((round = 1; round <= 5; round++)); do
      turn "$single" "$system" "$round" append 256 1
      turn "$many" "$system" "$round" generate_exactly $((15000 / shrink)) put --clients=64
    done
    drop_clusters
  done
  show "$single" rate
  show "$many" rate
}

group_warmup() {
  local first="appends of one writer in a new cluster's first minute" warm="the same after three minutes" system
  local killed="all three peers killed then, until a write succeeds" minute=$((60 / shrink))
  # The client's JIT compilers would otherwise use half of the CPU for minutes.
  driver_flags=(-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.05)
  # Warm up one system at a time, and keep it running, so that the warm systems can take turns.
  for system in "${systems[@]}"; do
    start_log_server "$system"
    turn "$first" "$system" 1 append 256 1 "$minute"
    append "$system" 256 1 "$minute" >/dev/null
    append "$system" 256 1 "$minute" >/dev/null
  done
  show "$first" rate
  rounds=$((2 * rounds - 1))
  row "$warm" cpu append 256 1
  take_turns
  for system in "${systems[@]}"; do
    outage "$killed" "$system" 1 killed_while_appending
  done
  show "$killed" ms
}

group_restart() {
  local everyone="all three servers killed, until a write succeeds" one="one follower killed, until it serves a linearizable read"
  local away="one follower returns after $AWAY_SECONDS s, under $AWAY_PUTS_PER_SECOND puts per second" wiped="one follower wiped, little data"
  local round system
  # Run one system at a time, because even idle servers take CPU time from a server that is starting.
  for system in "${systems[@]}"; do
    start_cluster "$system"
    for ((round = 1; round <= rounds; round++)); do
      outage "$one" "$system" "$round" follower_killed
      outage "$everyone" "$system" "$round" all_killed
      [[ $system == zookeeper ]] || outage "$away" "$system" "$round" follower_away
      [[ $system != cairn && $system != base ]] || outage "$wiped" "$system" "$round" follower_wiped_after_puts
    done
    drop_clusters
  done
  show "$everyone" ms
  show "$one" ms
  show "$one" cpu "CPU time of that follower until then"
  without zookeeper
  show "$away" ms
  without etcd
  show "$wiped" ms
}

# transfers MIB OUTAGE...: writes MIB of records and measures each OUTAGE, which is a key of the array "outages".
transfers() {
  local round system name
  export CAIRN_QUOTA_BACKEND_BYTES=32GiB
  for system in "${systems[@]}"; do
    start_log_server "$system"
    spread "$system" $(($1 / shrink))
    own_cli "$system" snapshot create --timeout="${TURN_SECONDS_MAX}s" >/dev/null
    for ((round = 1; round <= rounds; round++)); do
      for name in "${@:2}"; do
        outage "${outages[$name]}" "$system" "$round" "$name"
      done
    done
    drop_clusters
  done
  for name in "${@:2}"; do
    show "${outages[$name]}" ms
  done
}

group_transfer() {
  local -A outages=([plain_copy]="copying and syncing 1 GiB, for comparison" [follower_wiped_at_rest]="one follower wiped, 1 GiB of records"
    [backup_saved]="saving and verifying a backup of 1 GiB" [backup_restored]="restoring that backup and starting three peers")
  transfers 1024 plain_copy follower_wiped_at_rest backup_saved backup_restored
}

group_huge() {
  local -A outages=([plain_copy]="cp and sync of 10 GB" [follower_wiped_at_rest]="one follower wiped, 10 GB of records")
  systems=(cairn)
  transfers 9537 plain_copy follower_wiped_at_rest
}

group_embedded() {
  each start_embedded
  each submit 64 "$warm_seconds"
  each submit 1 $((warm_seconds * 5))
  row "command, 1 caller" rate submit 1 "$seconds"
  row "command, 64 callers" rate submit 64 "$seconds"
  take_turns
}

group_idle() {
  local new="memory of a new server" after="the same a minute after a load"
  each start_log_server
  once "$new" mb memory
  each append 16384 256 "$warm_seconds"
  each append 256 4096 "$warm_seconds"
  once "the same at the end of a load" mb memory
  sleep $((60 / shrink))
  once "$after" mb memory
  once "threads of an idle server" threads threads
  once "CPU time of three idle servers in a second" ms idle
  each archive_cli
  row "one call of the command line" ms cli_call
  take_turns
}

group_api() {
  each start_cluster
  warm put --clients=64
  row "serializable get, 64 clients" rate cairn_bench get --clients=64 --consistency=s
  row "transaction, 64 clients" rate cairn_bench txn --clients=64
  row "put seen by 100 watchers, 16 clients" rate cairn_bench watch --clients=16
  row "lease renewal, 64 clients" rate cairn_bench renew --clients=64
  row "four gets for each put, 16 clients" rate cairn_bench mixed --clients=16
  take_turns
}

# run_group NAME: runs the group in a subshell, so that a failure aborts only this group.
run_group() (
  set -e
  trap drop_clusters EXIT
  trap 'exit 130' INT TERM
  local -A others=([failover]="etcd zookeeper kafka nats" [zookeeper]=zookeeper [logs]="kafka nats" [bytes]=" " [embedded]="SOFAJRaft Aeron" [restart]="etcd zookeeper"
    [jobs]="kafka nats" [queue]=nats [wide]="kafka nats" [bulky]="kafka nats"
    [transfer]=" " [idle]=" " [steady]=" " [warmup]=" ")
  read -r -a systems <<<"cairn ${base:+base} $([[ -n $only ]] || say "${others[$1]:-etcd}")"
  begin_table "$1"
  "group_$1"
)

groups=() base='' only=''
for argument; do
  case $argument in
    --short) rounds=1 seconds=1 warm_seconds=3 shrink=20 ;;
    --rounds=[1-9]) rounds=${argument#*=} ;;
    --with=*) base=${argument#*=} ;;
    --only=*) base=${argument#*=} only=yes ;;
    -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
    *)
      declare -F "group_$argument" >/dev/null || die "unknown argument $argument; see bench.sh --help" 2
      groups+=("$argument")
      ;;
  esac
done
# The group lasting is first, so that a lack of its tools shows at once.
((${#groups[@]} > 0)) || groups=(lasting failover restart transfer logs jobs queue small flood million size start zookeeper embedded)

require_clusters
require_generator
[[ -z $base ]] || require_base "$base"
mkdir -p "$DIR"
trap 'rm -rf "$DIR"' EXIT
trap 'exit 130' INT TERM
run="$(date -u '+%Y-%m-%d %H:%M UTC'), $(nproc) cores, JDK $JAVA_MAJOR, $("$CAIRN_ETCD_BIN/etcd" --version | sed -n '1s/ Version://p'), --rounds=$rounds"
version=$("$CAIRN_HOME/scripts/start-peer.sh" --version)
say "$version, $run."
: >"$RESULTS"
for group in "${groups[@]}"; do
  began=$SECONDS
  # An || here would turn off set -e within the group.
  set +e
  run_group "$group"
  code=$?
  set -e
  ((code == 0)) || fail "the group ended early"
  warn "$group took $((SECONDS - began)) s"
done
warn "all took $SECONDS s"
[[ ! -e $FAILURES ]] || die "these failed: $(paste -sd ';' "$FAILURES")"
# Only a run with this line can be published.
((shrink > 1)) || printf 'run\t%s\n' "Cairn $(sed 's/^cairn //; s/+.*//' <<<"$version"), $run." >>"$RESULTS"
