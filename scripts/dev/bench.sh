#!/usr/bin/env bash
# Compares Cairn's performance with other systems: bench.sh [--short] [--rounds=N] [--with=COMMIT | --only=COMMIT] [GROUP...]
# Prints a table for each group on standard output, and each single measurement on standard error. Afterwards,
# `bench.sh publish` writes the results into README.md and docs/internals/benchmarks.md.
# Each group starts its own clusters and takes a few minutes. Where possible, the clusters of all systems run at the same
# time and take turns of a few seconds, so that the noise of the machine affects them equally.
# Before the turns of a row, each system is warmed up until its rate is level; see warm_up in bench/turns.sh.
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
#   start      puts in the first minute, compared with ZooKeeper too (logs, queue and embedded measure their own)
#   million    a million keys: disk usage, reads, a snapshot and recovery
#   flood      the latency of a quiet client while another client floods the leader
# Further groups, which run only if you name them:
#   variants   reads, queues and tags with TLS and users, on a follower, with JSON and with ten million records, for --only
#   lone       the appends and puts of one client, for --only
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
  row "put, 1 client" rate own_client put 1
  row "put, 64 clients" rate own_client put 64
  row "linearizable get (sync and get in ZooKeeper), 64 clients" rate own_client get 64
  row "local get, 64 clients" rate own_client local 64
  take_turns
}

group_logs() {
  local rounds=$((2 * rounds - 1))
  export CAIRN_QUOTA_BACKEND_BYTES=32GiB
  first_minute "append of 256 B, one at a time," start_log_server append 256 1
  row "append of 256 B, one at a time" rate append 256 1
  row "append of 256 B, until a subscriber receives it" rate follow
  row "append of 256 B, 64 in flight" rate append 256 64
  row "append of 256 B, 4,096 in flight" rate append 256 4096
  row "append of 256 B of JSON, 4,096 in flight" rate append_json 256 4096
  row "append of 16 KiB, 256 in flight" rate append 16384 256
  row "append of 16 KiB of JSON, 256 in flight" rate append_json 16384 256
  row "append of 256 B with two headers and a tag, 64 in flight" rate append_labelled 256 64
  row "append of 256 B with two headers and a tag, 4,096 in flight" rate append_labelled 256 4096
  take_turns
}

# compare_jobs ENTITIES BYTES RECORDS: the last number is the length of the log that is replayed and consumed.
compare_jobs() {
  each start_jobs
  each fill_jobs $(($1 / shrink)) "$2" $(($3 / shrink))
  each job fill-large
  row "append to one of the entities, 1,000 in flight" rate job append
  read_rows
  take_turns
  (
    without nats
    row "consume and append one record for each, exactly once" rate job transform
    take_turns
  )
  without kafka
  row "load one entity, one at a time" rate job load
  take_turns
  without nats
  each job fill-keys
  row "read of one log" rate job read
  row "command that reads and writes a key, 1,000 in flight" rate job command
  row "query that reads a key, 1,000 in flight" rate job query
  row "asynchronous put, 1,000 in flight" rate job put
  row "asynchronous get, 1,000 in flight" rate job get
  row "p99 latency of a quiet writer beside a replay" p99 job quiet
  take_turns
}

# read_rows [SUFFIX]
read_rows() {
  row "replay of one log${1:-}" rate job replay
  row "replay of one log with records of 16 KiB${1:-}" rate job replay-large
  row "replay of all entities in commit order${1:-}" rate job replay-entities
  row "consume with a stored position${1:-}" rate job consume
}

group_jobs() {
  export CAIRN_QUOTA_BACKEND_BYTES=32GiB
  compare_jobs 100000 256 1000000
}

group_queue() {
  first_minute "append of a job until it starts, in a loop," start_queue start_each_job 0
  row "append of a job until it starts, in a loop" rate start_each_job 0
  row "from an append to the start of its job, with idle workers" p50 start_each_job 5
  row "empty job, 8 at a time" rate drain_queue 2000 8
  row "empty job, 64 at a time" rate drain_queue 10000 64
  row "empty job, 256 at a time" rate drain_queue 10000 256
  take_turns
}

# variant NAME ENTITIES RECORDS: most rows have a short warm-up, because this only looks for a loss. Single jobs are too
# few to warm a JVM in that time.
variant() {
  each start_cluster
  [[ -z $certificates ]] || each enable_root
  each start_job_client
  each start_queue_client
  each start_log_client
  each fill_jobs $(($2 / shrink)) 256 $(($3 / shrink))
  each job fill-large
  read_rows ", $1"
  row "read of one log, $1" rate job read
  row "load one entity, $1" rate job load
  row "empty job, 8 at a time, $1" rate drain_queue 1000 8
  row "append with two headers and a tag, $1" rate append_labelled 256 4096
  period_max=$seconds take_turns
  row "append of a job until it starts, $1" rate start_each_job 0
  take_turns
  drop_clusters
}

enable_root() {
  local root=(own_cli "$1" --cacert="$certificates/ca.pem" --cert="$certificates/client.pem" --key="$certificates/client.key" --{dial,command}-timeout=30s)
  "${root[@]}" user add root --no-password
  "${root[@]}" auth enable
}

group_variants() {
  local seconds=1
  export CAIRN_QUOTA_BACKEND_BYTES=32GiB
  cairn cert ca --dir="$DIR/tls" >&2
  cairn cert peer --dir="$DIR/tls" --hosts=127.0.0.1 >&2
  cairn cert client --dir="$DIR/tls" --for-user=root >&2
  BENCH_CERTIFICATES=$DIR/tls certificates=$DIR/tls variant "TLS and users" 10000 200000
  on_follower=yes variant "on a follower" 10000 200000
  BENCH_RECORDS=json variant "JSON" 10000 200000
  variant "ten million records" 100000 10000000
}

group_lone() {
  local rounds=$((3 * rounds))
  each start_log_server
  row "put, 1 client*" rate generate 500 put --clients=1 --conns=1
  row "append of 256 B, one at a time" rate append 256 1
  take_turns
}

group_wide() { compare_jobs 1000000 64 1000000; }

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
  row "range of 1,000 overwritten keys, 16 clients" rate cairn_bench range --clients=16
  row "put, then list of 10,000 keys in pages of 500, 4 clients" rate cairn_bench list --clients=4
  take_turns

  seconds=1
  each drain new/ 0
  each drain old/ $((100000 / shrink))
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
  each control put key "$(printf '%256s' '')"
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

group_start() { first_minute "put, 64 clients," start_cluster own_client put 64; }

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
  first_minute "command, 1 caller," start_embedded submit callers 1
  row "command, 1 caller" rate submit callers 1
  row "command, 64 callers" rate submit callers 64
  row "command, 1,000 in flight" rate submit in-flight 1000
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
    [transfer]=" " [idle]=" " [variants]=" " [lone]=" " [start]="etcd zookeeper")
  read -r -a systems <<<"cairn ${base:+base} $([[ -n $only ]] || say "${others[$1]:-etcd}")"
  begin_table "$1"
  "group_$1"
)

groups=() base='' only=''
for argument; do
  case $argument in
    --short) rounds=1 seconds=1 warm_seconds=3 shrink=20 period_max=1 ;;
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
[[ $shrink -gt 1 || -n $only ]] || printf 'run\t%s\t%s\n' "Cairn $(sed 's/^cairn //; s/+.*//' <<<"$version"), $run" "${groups[*]}" >>"$RESULTS"
