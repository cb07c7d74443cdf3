package io.cairn.consensus.raft;

import java.time.Duration;

/**
 * Limits on what may be in flight between peers. Each entry has a fixed cost on every peer, so nearby peers do best
 * with few, full entries. Distant peers would spend most of their time waiting for the network.
 */
public final class Pipelining {
    /**
     * Roughly the time to process an entry, excluding the network. Entries that are sent at shorter intervals only wait
     * in a queue.
     */
    public static final Duration STEP = Duration.ofMillis(2);

    /**
     * The maximum number of batches or entries in flight. With this depth, a write waits for at most a sixteenth of a
     * round trip before it is sent, and a busy cluster still fills its entries.
     */
    public static final int DEPTH_MAX = 16;

    /**
     * The maximum bytes in flight: enough for 160 MB/s at a round trip of 50 ms, and small compared to the smallest
     * heap.
     */
    public static final long BYTES_MAX = 8L << 20;

    private Pipelining() {}

    /** Returns the number of batches or entries in flight that suits a round trip: 1 to {@link #DEPTH_MAX}. */
    public static int depth(long roundTripNanos) {
        return (int) Math.min(DEPTH_MAX, 1 + roundTripNanos / STEP.toNanos());
    }
}
