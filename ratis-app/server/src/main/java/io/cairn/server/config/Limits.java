package io.cairn.server.config;

import java.time.Duration;

/** The bounds of settings, each with its rationale. */
final class Limits {
    /**
     * The minimum of {@code --raft-log-max-bytes}. The Raft log needs space for the entries since the last snapshot,
     * for growth during a snapshot, and for preallocated segments.
     */
    static final long LOG_BYTES_MIN = 64L << 20;

    /** The maximum of {@code --quota-backend-bytes}, which is the largest store whose number of files is tested. */
    static final long QUOTA_BYTES_MAX = 4L << 40;

    /**
     * By default, the Raft log may take this fraction of a large quota. A snapshot then takes longer, and so does a transfer,
     * for which the Raft log must be retained.
     */
    static final long QUOTA_BYTES_PER_LOG_BYTE = 1024;

    /**
     * The minimum of {@code --snapshot-raft-log-bytes}. With a lower value, a peer would take snapshots almost
     * constantly.
     */
    static final long SNAPSHOT_RAFT_LOG_BYTES_MIN = 1L << 20;

    /** The minimum of {@code --snapshot-entries}. With a lower value, a peer would take snapshots almost constantly. */
    static final long SNAPSHOT_ENTRIES_MIN = 100;

    /**
     * The minimum ratio of {@code --raft-log-max-bytes} to {@code --snapshot-raft-log-bytes}. It leaves space for the
     * Raft log to keep growing while a snapshot is taken.
     */
    static final int LOG_BYTES_PER_SNAPSHOT_RAFT_LOG_BYTES = 2;

    /**
     * The minimum rate limit for snapshot transfers, in bytes per second. At a lower rate, receivers would consider the
     * sender dead.
     */
    static final long TRANSFER_RATE_MIN = 256L << 10;

    static final Duration SNAPSHOT_AGE_MIN = Duration.ofSeconds(1);

    /**
     * The minimum of {@code --snapshot-keep}. One snapshot may be in transfer to another peer while the next is
     * created.
     */
    static final long SNAPSHOT_KEEP_MIN = 2;

    /** The maximum of {@code --snapshot-keep}. Each snapshot pins disk space. Use backups to keep more history. */
    static final long SNAPSHOT_KEEP_MAX = 100;

    /**
     * The minimum retention period of periodic compaction. A shorter period would be costly, because the revision is
     * sampled ten times per period and each compaction is a Raft log entry.
     */
    static final Duration RETENTION_MIN = Duration.ofSeconds(1);

    /**
     * The minimum of {@code --election-timeout}. With a shorter timeout, followers would mistake a GC pause for a dead
     * leader.
     */
    static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(200);

    /** The maximum of {@code --election-timeout}, which is the same as in etcd. */
    static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(50);

    /**
     * The minimum of {@code --max-request-bytes}. A smaller request could not hold the longest names that other
     * settings allow.
     */
    static final long REQUEST_BYTES_MIN = 1L << 10;

    /**
     * The maximum of {@code --max-request-bytes}. A larger request does not fit in a Raft log entry, and etcd warns
     * above this size.
     */
    static final long REQUEST_BYTES_MAX = 10L << 20;

    static final long TXN_OPS_MIN = 1;

    /**
     * The maximum of {@code --max-txn-ops}. A larger transaction would stall all other writes, and would barely fit in
     * a Raft log entry.
     */
    static final long TXN_OPS_MAX = 100_000;

    /**
     * The minimum of {@code --watch-progress-notify-interval}. Every idle watch that requests progress notifications
     * receives one per interval.
     */
    static final Duration WATCH_PROGRESS_MIN = Duration.ofMillis(100);

    /**
     * The minimum of {@code --max-learners}. Without a learner slot, no peer could join and be monitored while it
     * catches up.
     */
    static final long LEARNERS_MIN = 1;

    /** The maximum of {@code --max-learners}. The leader replicates every write to each learner. */
    static final long LEARNERS_MAX = 64;

    /** The minimum lifetime of a token. Clients need some time between a login and their next call. */
    static final Duration TOKEN_LIFETIME_MIN = Duration.ofSeconds(1);

    /** The lowest cost factor that bcrypt supports. */
    static final long BCRYPT_COST_MIN = 4;

    /** The highest cost factor that bcrypt supports. */
    static final long BCRYPT_COST_MAX = 31;

    private Limits() {}

    static long atLeast(SettingValue given, long value, long min) throws ConfigException {
        if (value < min) {
            throw given.invalid("must be at least " + min);
        }
        return value;
    }

    static long between(SettingValue given, long value, long min, long max) throws ConfigException {
        if (value < min || value > max) {
            throw given.invalid("must be " + min + " to " + max);
        }
        return value;
    }

    static Duration atLeast(SettingValue given, Duration value, Duration min) throws ConfigException {
        if (value.compareTo(min) < 0) {
            throw given.invalid("must be at least " + min.toMillis() + "ms");
        }
        return value;
    }

    static Duration atMost(SettingValue given, Duration value, Duration max) throws ConfigException {
        if (value.compareTo(max) > 0) {
            throw given.invalid("must be at most " + max.toMillis() + "ms");
        }
        return value;
    }
}
