package io.cairn.consensus.raft;

import java.time.Duration;

/**
 * How much may be in flight between peers. Each entry has a fixed cost on every peer, so nearby peers do best with one
 * full entry at a time. Distant ones would spend most of their time waiting for the network.
 */
public final class Pipelining {
    /** About what an entry takes without a network. Entries that followed each other faster would only queue. */
    public static final Duration STEP = Duration.ofMillis(2);

    /** A write waits for a sixteenth of a round trip at most, and a busy cluster still fills its entries. */
    public static final int DEPTH_MAX = 16;

    /** Enough for 160 MB/s at a round trip of 50 ms, and little beside the smallest heap. */
    public static final long BYTES_MAX = 8L << 20;

    private Pipelining() {}

    /** The number of batches or entries in flight that suits a round trip: 1 to {@link #DEPTH_MAX}. */
    public static int depth(long roundTripNanos) {
        return (int) Math.min(DEPTH_MAX, 1 + roundTripNanos / STEP.toNanos());
    }
}
