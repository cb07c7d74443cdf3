package io.cairn.server.etcd.lease;

import java.time.Duration;

/** Limits and timeouts for lease handling. */
final class LeaseLimits {
    /**
     * The interval at which the lessor and a call to the leader check for a leadership change. Leases expire on time
     * regardless of it.
     */
    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /**
     * Maximum in-flight expiries. A thousand expiries make up one Raft log entry and take a few milliseconds to apply.
     * For example, 10,000 leases that expire together are revoked in about ten entries, and a client's write waits for
     * only one of those entries.
     */
    static final int EXPIRING_MAX = 1000;

    /** Initial backoff before retrying a failed expiry; doubles each time. */
    static final Duration BACKOFF_MIN = Duration.ofMillis(250);

    static final Duration BACKOFF_MAX = Duration.ofSeconds(4);

    /**
     * The maximum number of applied grants and revocations that wait in {@link LeaseChanges} for the lessor. A full
     * queue takes about 10 MB, and the apply thread then drains it itself.
     */
    static final int CHANGES_MAX = 200_000;

    /**
     * The maximum number of pending requests per peer. Beyond this limit, the peer rejects a request of the client that
     * has the most pending requests.
     */
    static final int WAITING_MAX = 65_536;

    /** Maximum requests per call to the leader: about 36 KB. */
    static final int CALL_MAX = 4096;

    /** Timeout of a call to the leader, after which it is retried on the current leader. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /** The timeout of a client's lease request, including retries. It equals the write timeout. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    /** Delay before retrying a request that got no result. */
    static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private LeaseLimits() {}
}
