package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.transfer.SnapshotService.RateLimit;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void shouldNotWaitWithoutALimit() {
        RateLimit pace = new RateLimit(0, 0);
        assertEquals(TransferLimits.CHUNK_BYTES, pace.chunkBytes());
        assertEquals(0, pace.delayNanos(1 << 20, 5));
    }

    @Test
    void shouldDelayEachChunkAfterThePreviousOne() {
        RateLimit pace = new RateLimit(1000, 0);
        assertEquals(SECOND / 4, pace.delayNanos(250, 0));
        assertEquals(SECOND / 2, pace.delayNanos(250, 0));
        assertEquals(SECOND / 2, pace.delayNanos(250, SECOND / 4));
    }

    @Test
    void shouldNotAccumulateUnusedCapacity() {
        RateLimit pace = new RateLimit(1000, 0);
        assertEquals(SECOND / 4, pace.delayNanos(250, 100 * SECOND));
    }

    @Test
    void shouldUseSmallerChunksAtLowRates() {
        assertEquals(250, new RateLimit(1000, 0).chunkBytes());
        assertEquals(TransferLimits.CHUNK_BYTES, new RateLimit(1L << 40, 0).chunkBytes());
    }
}
