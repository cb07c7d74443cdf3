package io.cairn.server.config;

import java.time.Duration;

/** The bounds of settings, each with its rationale. */
final class Limits {
    /**
     * The Raft log needs space for entries not yet snapshotted, growth during a snapshot, and preallocated segments.
     */
    static final long LOG_BYTES_MIN = 64L << 20;

    /** Below this a peer would do little but take snapshots. */
    static final long SNAPSHOT_RAFT_LOG_BYTES_MIN = 1L << 20;

    /** Below this a peer would do little but take snapshots. */
    static final long SNAPSHOT_ENTRIES_MIN = 100;

    /**
     * The Raft log keeps growing while a snapshot is taken; twice the size that triggers a snapshot leaves space for
     * that.
     */
    static final int LOG_BYTES_PER_SNAPSHOT_RAFT_LOG_BYTES = 2;

    /** At a lower rate, receivers would consider the sender dead. */
    static final long TRANSFER_RATE_MIN = 256L << 10;

    static final Duration SNAPSHOT_AGE_MIN = Duration.ofSeconds(1);

    /** One snapshot may be in transfer to another peer while the next is created. */
    static final long SNAPSHOT_KEEP_MIN = 2;

    /** Each snapshot pins disk space. Use backups to keep more history. */
    static final long SNAPSHOT_KEEP_MAX = 100;

    /** The revision is sampled ten times per retention period, and each compaction is a Raft log entry. */
    static final Duration RETENTION_MIN = Duration.ofSeconds(1);

    /** A shorter timeout mistakes a GC pause for a dead leader. */
    static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(200);

    /** Same as etcd's limit. */
    static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(50);

    /** A smaller request could not hold the longest names that other settings allow. */
    static final long REQUEST_BYTES_MIN = 1L << 10;

    /** A larger request does not fit in a Raft log entry, and etcd warns above this size. */
    static final long REQUEST_BYTES_MAX = 10L << 20;

    static final long TXN_OPS_MIN = 1;

    /** A larger transaction would stall all other writes, and would barely fit in a Raft log entry. */
    static final long TXN_OPS_MAX = 100_000;

    /** Each watch is notified at this interval. */
    static final Duration WATCH_PROGRESS_MIN = Duration.ofMillis(100);

    /** Without a learner slot, no peer could join and be monitored while it catches up. */
    static final long LEARNERS_MIN = 1;

    /** The leader replicates every write to each learner. */
    static final long LEARNERS_MAX = 64;

    /** Clients need some time between a login and their next call. */
    static final Duration TOKEN_LIFETIME_MIN = Duration.ofSeconds(1);

    /** The range that bcrypt supports. */
    static final long BCRYPT_COST_MIN = 4;

    /** See {@link #BCRYPT_COST_MIN}. */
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
