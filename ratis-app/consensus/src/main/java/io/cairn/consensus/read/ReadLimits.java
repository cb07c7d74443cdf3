package io.cairn.consensus.read;

import java.time.Duration;

/** Limits and timeouts for reads that wait. */
final class ReadLimits {
    /** The timeout of a linearizable read, which is the same as that of a write. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    /** A peer that does not report its term within this time counts as unresponsive for the round. */
    static final Duration TERM_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The timeout of a read index request. It covers the leader's confirmation round, its wait for entries to be
     * applied, and the network round trip.
     */
    static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * How long a read with a staleness bound waits for the leader. A partitioned peer should fail fast, so that the
     * client can try another.
     */
    static final Duration PROOF_TIMEOUT = Duration.ofSeconds(1);

    /** Pause before a failed round is tried again. */
    static final Duration RETRY_AFTER = Duration.ofMillis(20);

    /** How late after its deadline a read may fail. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Maximum waiting reads per peer. Further reads are rejected. */
    static final int WAITING_MAX = 65_536;

    private ReadLimits() {}
}
