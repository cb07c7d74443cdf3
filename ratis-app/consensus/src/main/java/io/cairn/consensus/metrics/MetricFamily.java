package io.cairn.consensus.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The table of all metrics except those of Ratis, which begin with {@code ratis_}. The {@code # HELP} and {@code # TYPE}
 * lines of {@code /metrics} and docs/reference/metrics.md are generated from this table.
 *
 * <p>Register a metric under the name that {@link #series} returns. The metrics with the label {@code peer} are the
 * exception, because {@code RatisMetricNames} derives their names. {@code MetricsIT} compares the table with the output
 * of real peers.
 */
public enum MetricFamily {
    // Raft and health
    VERSION("cairn_version", Type.GAUGE, "Always 1. The label is the version of Cairn that the peer runs.", "version"),
    READY("cairn_ready", Type.GAUGE, "1 if the peer is ready to serve clients, otherwise 0."),
    TERM("cairn_term", Type.GAUGE, "The current Raft term."),
    LAG_ENTRIES(
            "cairn_lag_entries",
            Type.GAUGE,
            "Number of Raft log entries that the peer knows to be committed but has not applied yet."),
    TOLERATED_FAILURES(
            "cairn_tolerated_failures",
            Type.GAUGE,
            "Number of additional voters that can fail before writes stop. Only the leader computes it, and other"
                    + " peers report -1."),
    FINDING(
            "cairn_finding",
            Type.GAUGE,
            "1 while the health rule reports a problem, 0 while it does not, and NaN while the peer cannot evaluate"
                    + " the rule.",
            "rule"),
    STARTUP_PHASE_SECONDS(
            "cairn_startup_phase_seconds",
            Type.GAUGE,
            "Time that the peer spent in each phase of its startup.",
            "phase"),
    CLOCK_SKEW_SECONDS(
            "cairn_clock_skew_seconds",
            Type.GAUGE,
            "How far the peer's clock is ahead of the cluster time. Negative if it is behind, and 0 if the skew is"
                    + " unknown."),
    LEARNER_LAG_SECONDS(
            "cairn_learner_lag_seconds",
            Type.GAUGE,
            "A learner has all writes that are older than this. 0 on a voter."),
    TIME_STANDSTILL_SECONDS(
            "cairn_time_standstill_seconds",
            Type.GAUGE,
            "How far the voters' clocks are behind the cluster time, which stalls until they reach it. Normally 0."),

    // The Raft log and snapshots
    RAFT_LOG_START_INDEX(
            "cairn_raft_log_start_index", Type.GAUGE, "Index of the first entry that the Raft log retains."),
    RAFT_LOG_LAST_INDEX("cairn_raft_log_last_index", Type.GAUGE, "Index of the last entry of the Raft log."),
    RAFT_LOG_BYTES("cairn_raft_log_bytes", Type.GAUGE, "Size of the Raft log."),
    RAFT_LOG_MAX_BYTES("cairn_raft_log_max_bytes", Type.GAUGE, "Configured maximum size of the Raft log."),
    SNAPSHOT_INDEX(
            "cairn_snapshot_index",
            Type.GAUGE,
            "Index of the last entry that the newest snapshot includes, or 0 if there is no snapshot."),
    SNAPSHOT_AGE_SECONDS(
            "cairn_snapshot_age_seconds", Type.GAUGE, "Age of the newest snapshot, or -1 if there is no snapshot."),
    SNAPSHOT_FAILING(
            "cairn_snapshot_failing",
            Type.GAUGE,
            "1 while the peer keeps failing to take a snapshot or to purge its Raft log for this cause, otherwise 0.",
            "cause"),
    APPLY_GAP_SECONDS(
            "cairn_apply_gap_seconds",
            Type.HISTOGRAM,
            "Time that work waited for the apply thread. The label is true if a snapshot was in progress during the"
                    + " wait.",
            "snapshot"),
    SNAPSHOT_MAX_APPLY_DELAY_SECONDS(
            "cairn_snapshot_max_apply_delay_seconds",
            Type.HISTOGRAM,
            "Longest wait for the apply thread during a snapshot, with one observation per snapshot."),
    TRANSFER_SENT_BYTES_TOTAL(
            "cairn_transfer_sent_bytes_total", Type.COUNTER, "Bytes of snapshot files that the peer has sent."),
    TRANSFER_FETCHED_BYTES_TOTAL(
            "cairn_transfer_fetched_bytes_total",
            Type.COUNTER,
            "Bytes of snapshot files that the peer has fetched, including those of failed transfers."),
    TRANSFER_REUSED_BYTES_TOTAL(
            "cairn_transfer_reused_bytes_total",
            Type.COUNTER,
            "Bytes of snapshot files that the peer did not need to fetch because it had a local copy."),

    // Logs and the state machine
    LOGS("cairn_logs", Type.GAUGE, "Number of logs."),
    LOGS_RECORDS("cairn_logs_records", Type.GAUGE, "Number of records in all logs."),
    LOGS_RECORD_BYTES("cairn_logs_record_bytes", Type.GAUGE, "Size of the records in all logs."),
    LOG_FOLLOWERS("cairn_log_followers", Type.GAUGE, "Number of subscribers that follow logs on this peer."),
    CURSOR_LAG_RECORDS(
            "cairn_cursor_lag_records",
            Type.GAUGE,
            "Number of records that the cursor has not passed yet. Cursors with the same name report their maximum.",
            "cursor"),
    CURSOR_LAG_SECONDS(
            "cairn_cursor_lag_seconds",
            Type.GAUGE,
            "Age of the oldest record that the cursor has not passed yet, or 0 if there is none.",
            "cursor"),
    CURSOR_STALLED_SECONDS(
            "cairn_cursor_stalled_seconds",
            Type.GAUGE,
            "Time for which the consumer of the cursor has been unable to get past one record, or 0.",
            "cursor"),
    CURSOR_BLOCKED(
            "cairn_cursor_blocked",
            Type.GAUGE,
            "1 if the cursor or queue is in the state blocked, otherwise 0.",
            "cursor"),
    QUEUE_WITHOUT_WORKERS(
            "cairn_queue_without_workers",
            Type.GAUGE,
            "1 if the queue has had jobs but no worker for a minute, otherwise 0.",
            "cursor"),
    QUEUE_JOBS_IN_FLIGHT(
            "cairn_queue_jobs_in_flight", Type.GAUGE, "Number of jobs that the workers of the queue hold.", "cursor"),
    QUEUE_JOBS_WAITING(
            "cairn_queue_jobs_waiting",
            Type.GAUGE,
            "Number of jobs of the queue that wait for another attempt.",
            "cursor"),
    DELAYED_APPENDS("cairn_delayed_appends", Type.GAUGE, "Number of appends that wait for their time."),
    CURSOR_DEAD_LETTERS(
            "cairn_cursor_dead_letters",
            Type.GAUGE,
            "Number of records that the consumers of the cursor have given up on since it was created.",
            "cursor"),
    CURSOR_NEEDS_RESET(
            "cairn_cursor_needs_reset",
            Type.GAUGE,
            "1 if the cursor cannot continue until it is reset, for example because unread records were trimmed,"
                    + " otherwise 0.",
            "cursor"),
    MACHINE_KEYS("cairn_machine_keys", Type.GAUGE, "Number of keys that the state machine stores."),
    MACHINE_TIMERS("cairn_machine_timers", Type.GAUGE, "Number of timers of the state machine."),
    MACHINE_BYTES("cairn_machine_bytes", Type.GAUGE, "Size of the data that the state machine stores."),
    MACHINE_CODE(
            "cairn_machine_code",
            Type.GAUGE,
            "Always 1. The labels describe the active state machine.",
            "name",
            "version",
            "checksum"),
    MACHINE_CALL_SECONDS(
            "cairn_machine_call_seconds",
            Type.HISTOGRAM,
            "Time in the state machine's code. Every peer runs each command and timer, and one peer each query.",
            "kind",
            "name"),
    MACHINE_REJECTIONS_TOTAL(
            "cairn_machine_rejections_total",
            Type.COUNTER,
            "Number of calls that threw a rejection.",
            "kind",
            "name",
            "code"),
    MACHINE_FAILURES_TOTAL(
            "cairn_machine_failures_total", Type.COUNTER, "Number of calls that threw anything else.", "kind", "name"),
    MACHINE_COUNTED_TOTAL("cairn_machine_counted_total", Type.COUNTER, "The state machine's own counters.", "name"),
    EMBEDDED_CALL_SECONDS(
            "cairn_embedded_call_seconds",
            Type.HISTOGRAM,
            "Latency of the submit and query calls that an application makes on an embedded peer. Only embedded peers"
                    + " report it.",
            "call"),

    // Disk, memory and data integrity
    DISK_TOTAL_BYTES("cairn_disk_total_bytes", Type.GAUGE, "Size of the file system that contains the data directory."),
    DISK_FREE_BYTES(
            "cairn_disk_free_bytes", Type.GAUGE, "Free space on the file system that contains the data directory."),
    DISK_RESERVE_BYTES("cairn_disk_reserve_bytes", Type.GAUGE, "Disk space that the reserve file currently occupies."),
    DISK_LEVEL(
            "cairn_disk_level", Type.GAUGE, "Disk pressure: 0 (ok), 1 (low), 2 (purging), 3 (refusing) or 4 (full)."),
    BUDGET_USED_BYTES(
            "cairn_budget_used_bytes",
            Type.GAUGE,
            "Bytes of the budget that the clients of the port currently use.",
            "port",
            "budget"),
    BUDGET_LIMIT_BYTES("cairn_budget_limit_bytes", Type.GAUGE, "Current limit of the budget.", "port", "budget"),
    BUDGET_SHORTAGES_TOTAL(
            "cairn_budget_shortages_total",
            Type.COUNTER,
            "Number of times that bytes of the budget were requested but were not available immediately.",
            "port",
            "budget"),
    CHECK_AGE_SECONDS(
            "cairn_check_age_seconds",
            Type.GAUGE,
            "Time since the last complete data check, or +Inf if there has been none."),
    CHECK_INTERVAL_SECONDS(
            "cairn_check_interval_seconds",
            Type.GAUGE,
            "Interval between scheduled data checks, or 0 if none are scheduled."),
    CORRUPT_ALARM("cairn_corrupt_alarm", Type.GAUGE, "1 while the cluster has a CORRUPT alarm, otherwise 0."),
    NOSPACE_ALARM("cairn_nospace_alarm", Type.GAUGE, "1 while the cluster has a NOSPACE alarm, otherwise 0."),
    SPARES("cairn_spares", Type.GAUGE, "Number of spares."),
    STORE_DAMAGED("cairn_store_damaged", Type.GAUGE, "1 if the peer has found corruption in its store, otherwise 0."),
    REPAIR_AGE_SECONDS(
            "cairn_repair_age_seconds",
            Type.GAUGE,
            "Time since the peer found the corruption that caused its last repair, or -1 if its data directory has no"
                    + " evidence of a repair."),

    // Backups and TLS
    BACKUP_AGE_SECONDS(
            "cairn_backup_age_seconds",
            Type.GAUGE,
            "Time since the last backup of the schedule that is due first, or +Inf if there has been no scheduled"
                    + " backup."),
    BACKUP_INTERVAL_SECONDS(
            "cairn_backup_interval_seconds",
            Type.GAUGE,
            "Interval of the backup schedule that is due first, or 0 if there is no schedule."),
    BACKUP_ARCHIVE_AGE_SECONDS(
            "cairn_backup_archive_age_seconds",
            Type.GAUGE,
            "Age of the continuous backup archive that is furthest behind. It is -1 without continuous backups, and"
                    + " +Inf until every archive has reported to this peer."),
    CERTIFICATE_DAYS_LEFT(
            "cairn_certificate_days_left",
            Type.GAUGE,
            "Days until the certificate of the port expires. Negative after it has expired. Only ports with TLS"
                    + " report it.",
            "port"),
    CERTIFICATE_DUE(
            "cairn_certificate_due",
            Type.GAUGE,
            "1 if a certificate in the chain of the port is due for renewal, otherwise 0. Only ports with TLS report"
                    + " it.",
            "port"),
    TLS_RELOAD_FAILED(
            "cairn_tls_reload_failed",
            Type.GAUGE,
            "1 if the peer could not reload a changed TLS file of the port, otherwise 0. Only ports with TLS report"
                    + " it.",
            "port"),

    // etcd's names
    ETCD_SERVER_ID("etcd_server_id", Type.GAUGE, "Always 1. The label is the member ID in hexadecimal.", "server_id"),
    ETCD_SERVER_VERSION(
            "etcd_server_version",
            Type.GAUGE,
            "Always 1. The label is the etcd version that the peer reports to clients.",
            "server_version"),
    ETCD_CLUSTER_VERSION(
            "etcd_cluster_version",
            Type.GAUGE,
            "Always 1. The label is the etcd cluster version that the peer reports to clients.",
            "cluster_version"),
    ETCD_SERVER_HAS_LEADER("etcd_server_has_leader", Type.GAUGE, "1 if the peer knows a leader, otherwise 0."),
    ETCD_SERVER_IS_LEADER("etcd_server_is_leader", Type.GAUGE, "1 if the peer is the leader, otherwise 0."),
    ETCD_SERVER_IS_LEARNER("etcd_server_is_learner", Type.GAUGE, "1 if the peer is a learner, otherwise 0."),
    ETCD_SERVER_LEADER_CHANGES_SEEN_TOTAL(
            "etcd_server_leader_changes_seen_total", Type.COUNTER, "Number of leader changes that the peer has seen."),
    ETCD_SERVER_PROPOSALS_COMMITTED_TOTAL(
            "etcd_server_proposals_committed_total",
            Type.COUNTER,
            "The commit index of the Raft log. One entry can contain many requests."),
    ETCD_SERVER_PROPOSALS_APPLIED_TOTAL(
            "etcd_server_proposals_applied_total",
            Type.COUNTER,
            "Index of the last Raft log entry that the peer has applied."),
    ETCD_SERVER_PROPOSALS_PENDING(
            "etcd_server_proposals_pending",
            Type.GAUGE,
            "Number of this peer's proposals that are waiting for their result."),
    ETCD_SERVER_PROPOSALS_FAILED_TOTAL(
            "etcd_server_proposals_failed_total",
            Type.COUNTER,
            "Number of this peer's proposals that failed, for example because they timed out."),
    ETCD_SERVER_QUOTA_BACKEND_BYTES("etcd_server_quota_backend_bytes", Type.GAUGE, "The storage quota."),
    ETCD_DISK_WAL_FSYNC_DURATION_SECONDS(
            "etcd_disk_wal_fsync_duration_seconds",
            Type.HISTOGRAM,
            "Latency of syncing the Raft log to disk.",
            "peer",
            "group"),
    ETCD_DISK_BACKEND_COMMIT_DURATION_SECONDS(
            "etcd_disk_backend_commit_duration_seconds",
            Type.HISTOGRAM,
            "Latency of applying one Raft log entry to the store."),
    ETCD_MVCC_DB_TOTAL_SIZE_IN_BYTES("etcd_mvcc_db_total_size_in_bytes", Type.GAUGE, "Size of the store."),
    ETCD_MVCC_DB_TOTAL_SIZE_IN_USE_IN_BYTES(
            "etcd_mvcc_db_total_size_in_use_in_bytes", Type.GAUGE, "Estimated size of the store without deleted data."),
    ETCD_MVCC_PUT_TOTAL(
            "etcd_mvcc_put_total",
            Type.COUNTER,
            "Number of puts that the peer has applied, including those in transactions."),
    ETCD_MVCC_DELETE_TOTAL(
            "etcd_mvcc_delete_total",
            Type.COUNTER,
            "Number of deletes that the peer has applied, including those in transactions."),
    ETCD_MVCC_RANGE_TOTAL(
            "etcd_mvcc_range_total",
            Type.COUNTER,
            "Number of range reads that the peer has executed, including those in transactions."),
    ETCD_MVCC_TXN_TOTAL("etcd_mvcc_txn_total", Type.COUNTER, "Number of transactions that the peer has executed."),
    ETCD_DEBUGGING_MVCC_CURRENT_REVISION(
            "etcd_debugging_mvcc_current_revision", Type.GAUGE, "The current revision of the store."),
    ETCD_DEBUGGING_MVCC_COMPACT_REVISION(
            "etcd_debugging_mvcc_compact_revision", Type.GAUGE, "The revision of the last compaction."),
    ETCD_DEBUGGING_MVCC_WATCH_STREAM_TOTAL(
            "etcd_debugging_mvcc_watch_stream_total", Type.GAUGE, "Number of open watch streams."),
    ETCD_DEBUGGING_MVCC_WATCHER_TOTAL("etcd_debugging_mvcc_watcher_total", Type.GAUGE, "Number of active watches."),
    ETCD_DEBUGGING_MVCC_SLOW_WATCHER_TOTAL(
            "etcd_debugging_mvcc_slow_watcher_total", Type.GAUGE, "Number of watches that lag behind the store."),
    ETCD_DEBUGGING_MVCC_EVENTS_TOTAL(
            "etcd_debugging_mvcc_events_total",
            Type.COUNTER,
            "Number of events that the peer has delivered to watches."),
    ETCD_DEBUGGING_LEASE_GRANTED_TOTAL(
            "etcd_debugging_lease_granted_total", Type.COUNTER, "Number of lease grants that the peer has applied."),
    ETCD_DEBUGGING_LEASE_REVOKED_TOTAL(
            "etcd_debugging_lease_revoked_total",
            Type.COUNTER,
            "Number of lease revocations that the peer has applied."),
    ETCD_NETWORK_CLIENT_GRPC_RECEIVED_BYTES_TOTAL(
            "etcd_network_client_grpc_received_bytes_total",
            Type.COUNTER,
            "Bytes of gRPC messages received from clients."),
    ETCD_NETWORK_CLIENT_GRPC_SENT_BYTES_TOTAL(
            "etcd_network_client_grpc_sent_bytes_total", Type.COUNTER, "Bytes of gRPC messages sent to clients."),
    ETCD_NETWORK_PEER_RECEIVED_BYTES_TOTAL(
            "etcd_network_peer_received_bytes_total",
            Type.COUNTER,
            "Bytes of Raft messages received from other peers. The label identifies this peer.",
            "peer"),
    ETCD_NETWORK_PEER_SENT_BYTES_TOTAL(
            "etcd_network_peer_sent_bytes_total",
            Type.COUNTER,
            "Bytes of Raft messages sent to other peers. The label identifies this peer.",
            "peer"),
    ETCD_NETWORK_PEER_SENT_FAILURES_TOTAL(
            "etcd_network_peer_sent_failures_total",
            Type.COUNTER,
            "Number of Raft requests to other peers that failed. The label identifies this peer.",
            "peer"),
    ETCD_NETWORK_PEER_ROUND_TRIP_TIME_SECONDS(
            "etcd_network_peer_round_trip_time_seconds",
            Type.HISTOGRAM,
            "Round-trip time from this peer to the follower in the label To. Only a leader measures it.",
            "peer",
            "To"),
    BATCHED_REQUESTS_TOTAL(
            "cairn_batched_requests_total",
            Type.COUNTER,
            "Number of requests that were served in batches. Each also counts as a call of its own gRPC method."),
    GRPC_SERVER_STARTED_TOTAL(
            "grpc_server_started_total",
            Type.COUNTER,
            "Number of gRPC calls that clients have started.",
            "grpc_type",
            "grpc_service",
            "grpc_method"),
    GRPC_SERVER_HANDLED_TOTAL(
            "grpc_server_handled_total",
            Type.COUNTER,
            "Number of gRPC calls that have completed, by status code.",
            "grpc_type",
            "grpc_service",
            "grpc_method",
            "grpc_code"),
    GRPC_SERVER_HANDLING_SECONDS(
            "grpc_server_handling_seconds",
            Type.HISTOGRAM,
            "Latency of unary gRPC calls.",
            "grpc_type",
            "grpc_service",
            "grpc_method"),

    // The process and its JVM
    PROCESS_START_TIME_SECONDS(
            "process_start_time_seconds", Type.GAUGE, "Start time of the process, in seconds since the Unix epoch."),
    PROCESS_CPU_SECONDS_TOTAL("process_cpu_seconds_total", Type.COUNTER, "CPU time that the process has used."),
    PROCESS_RESIDENT_MEMORY_BYTES(
            "process_resident_memory_bytes", Type.GAUGE, "Resident memory of the process. Only reported on Linux."),
    PROCESS_OPEN_FDS("process_open_fds", Type.GAUGE, "Number of open file descriptors."),
    PROCESS_MAX_FDS("process_max_fds", Type.GAUGE, "Maximum number of open file descriptors."),
    JVM_MEMORY_USED_BYTES(
            "jvm_memory_used_bytes", Type.GAUGE, "Memory that the JVM uses in the area heap or nonheap.", "area"),
    JVM_MEMORY_MAX_BYTES("jvm_memory_max_bytes", Type.GAUGE, "Maximum size of the JVM's heap.", "area"),
    JVM_THREADS_CURRENT("jvm_threads_current", Type.GAUGE, "Number of live JVM threads."),
    JVM_GC_COLLECTION_SECONDS_COUNT(
            "jvm_gc_collection_seconds_count",
            Type.GAUGE,
            "Number of collections that the garbage collector has run since the JVM started.",
            "gc"),
    JVM_GC_COLLECTION_SECONDS_SUM(
            "jvm_gc_collection_seconds_sum",
            Type.GAUGE,
            "Time that the garbage collector has spent in collections since the JVM started.",
            "gc"),

    // The Java client, which does not depend on this module
    CLIENT_CALLS(
            "cairn.client.calls",
            Type.TIMER,
            "Latency of each attempt of a call of the Java client. Streams, such as watches, are not included.",
            "method",
            "outcome");

    /** The Prometheus metric types, and the timer of an application's own metrics library. */
    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        TIMER;

        /** Returns the name of this type in {@code # TYPE} lines and in the reference. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Map<String, MetricFamily> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(MetricFamily::metricName, family -> family));

    private final String metricName;
    private final Type type;
    private final String help;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<String> labels;

    MetricFamily(String metricName, Type type, String help, String... labels) {
        this.metricName = metricName;
        this.type = type;
        this.help = help;
        this.labels = List.of(labels);
    }

    /** Returns the family with this name, which must not include labels. */
    public static Optional<MetricFamily> named(String metricName) {
        return Optional.ofNullable(BY_NAME.get(metricName));
    }

    /**
     * Returns the name of one time series in a registry, for example {@code cairn_finding{rule="lagging"}}.
     *
     * @param labelValues one value for each of {@link #labels}, in the same order
     */
    public String series(String... labelValues) {
        if (labelValues.length != labels.size()) {
            throw new IllegalArgumentException(metricName + " needs one value for each of the labels " + labels);
        }
        String[] pairs = new String[2 * labelValues.length];
        Arrays.setAll(pairs, i -> i % 2 == 0 ? labels.get(i / 2) : labelValues[i / 2]);
        return MetricName.of(metricName, pairs);
    }

    public String metricName() {
        return metricName;
    }

    public Type type() {
        return type;
    }

    public String help() {
        return help;
    }

    public List<String> labels() {
        return labels;
    }
}
