package io.cairn.consensus.transfer;

import java.time.Duration;

/**
 * How many bytes a snapshot transfer may have requested and not yet received. Like TCP's congestion window, it starts
 * small and doubles with each round trip. It stops growing once responses take a second, so it fills a fast or distant
 * link, while a slow link never queues enough for a request to time out. Not thread-safe.
 */
final class TransferWindow {
    /**
     * The smallest window. Transferring it takes one second at 130 kbit/s. Even at about 15 kbit/s, its chunks arrive
     * within {@link TransferLimits#CHUNK_TIMEOUT}.
     */
    private static final int BYTES_MIN = 16 << 10;

    /**
     * The largest window. It is enough for 160 MB/s at a round trip of 50 ms, and a small part of the smallest heap.
     */
    private static final int BYTES_MAX = 8 << 20;

    /**
     * The minimum number of chunks that a window is divided into. With this many chunks in flight, the sender reads
     * while the link transmits and the receiver writes.
     */
    private static final int CHUNKS_MIN = 4;

    private static final Duration GROW_BELOW = Duration.ofSeconds(1);
    private static final Duration SHRINK_ABOVE = Duration.ofSeconds(2);

    private int bytes = BYTES_MIN;
    private int chunkBytesMax = TransferLimits.CHUNK_BYTES;

    int bytes() {
        return bytes;
    }

    /** Returns the length of the next request. */
    int chunkBytes() {
        return Math.min(chunkBytesMax, bytes / CHUNKS_MIN);
    }

    /** Records a response of this length that arrived this long after its request. */
    void received(int length, Duration latency) {
        if (latency.compareTo(GROW_BELOW) < 0) {
            bytes = Math.min(BYTES_MAX, bytes + length);
        } else if (latency.compareTo(SHRINK_ABOVE) > 0) {
            bytes = Math.max(BYTES_MIN, bytes - length);
        }
    }

    /** Records that the sender sends no more than this many bytes at a time, because it has a rate limit. */
    void limitChunks(int length) {
        chunkBytesMax = length;
    }
}
