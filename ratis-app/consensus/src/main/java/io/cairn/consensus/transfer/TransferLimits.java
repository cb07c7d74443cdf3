package io.cairn.consensus.transfer;

import java.time.Duration;

/** Limits and timeouts for snapshot transfers. */
final class TransferLimits {
    /**
     * The largest chunk: large enough to make the cost of a request negligible, small enough to stay in a CPU's cache.
     */
    static final int CHUNK_BYTES = 512 << 10;

    /**
     * How long a sender waits for a new snapshot to be taken before it offers an existing one. It is well below
     * {@link #OFFER_TIMEOUT}.
     */
    static final Duration NEW_SNAPSHOT_TIMEOUT = Duration.ofSeconds(2);

    /** How often a peer checks whether it has caught up without the snapshot that it began to fetch. */
    static final Duration LEFTOVER_POLL_INTERVAL = Duration.ofMinutes(1);

    /**
     * The number of threads that verify files. While one thread waits for a file to be synced, the other verifies the
     * next.
     */
    static final int VERIFIER_THREADS = 2;

    /** Timeout for a chunk request. The transfer then resumes where it stopped. */
    static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(10);

    /**
     * A follower that does not respond to a ping in this time is the last choice as a source. It is longer than a round
     * trip around the world.
     */
    static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The size of a ping. It spans several packets, so that a link that is slow or drops large packets fails the ping.
     */
    static final int PING_BYTES = 16 << 10;

    /** Timeout for a peer's snapshot offer. The next peer is then tried. */
    static final Duration OFFER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * How long an active source may stall before the receiver switches to another source, which has to resend most of
     * the data.
     */
    static final Duration SOURCE_SILENCE_MAX = Duration.ofSeconds(5);

    /** Delay between retries to an unresponsive source. */
    static final Duration SOURCE_RETRY_INTERVAL = Duration.ofMillis(250);

    /** How often a transfer from a follower reports progress to the leader. It is well below {@link #HOLD_IDLE_MAX}. */
    static final Duration HOLD_RENEW_INTERVAL = Duration.ofSeconds(1);

    /** How often a peer without space for a snapshot rechecks its disk. */
    static final Duration SPACE_POLL_INTERVAL = Duration.ofMillis(500);

    /** How long to wait for space before reporting failure to the leader, which then retries. */
    static final Duration SPACE_TIMEOUT = Duration.ofSeconds(10);

    /** Retry after this long even without more space, since the transfer may have shrunk. */
    static final Duration SPACE_RETRY_INTERVAL = Duration.ofMinutes(5);

    /** How often lack of space is logged. */
    static final Duration SPACE_LOG_INTERVAL = Duration.ofMinutes(1);

    /** A snapshot is unpinned after this long without a chunk request. */
    static final Duration PIN_IDLE_MAX = Duration.ofSeconds(60);

    /** A receiver's hold on the Raft log expires after this long without contact. */
    static final Duration HOLD_IDLE_MAX = Duration.ofSeconds(30);

    /** How long writes stay throttled once a peer has its snapshot. The peer must eventually keep up unaided. */
    static final Duration CATCH_UP_THROTTLE_MAX = Duration.ofSeconds(60);

    /**
     * The minimum number of chunks per second under a rate limit, which bounds the delay between chunks. For example, a
     * limit of 400 KiB per second uses chunks of at most 100 KiB.
     */
    static final long CHUNKS_PER_SECOND_MIN = 4;

    /** The most bytes of a manifest in one response. Any manifest of Cairn 1.2, which expects all of it in the offer, is shorter. */
    static final int MANIFEST_PART_BYTES = 4 << 20;

    /** The largest snapshot whose reused files a running peer reads again, which then takes a few seconds. */
    static final long REREAD_BYTES_MAX = 1L << 30;

    /** The slowest rate at which a receiver links and examines the files of a snapshot, by their size. */
    private static final long EXAMINED_BYTES_PER_SECOND = 4L << 30;

    private TransferLimits() {}

    /** Extends a limit on a receiver's silence by the time that it may need to prepare or install a snapshot of this size. */
    static Duration extended(Duration limit, long snapshotBytes) {
        return limit.plusSeconds(snapshotBytes / EXAMINED_BYTES_PER_SECOND);
    }
}
