package io.cairn.consensus.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.raft.AppliedIndex;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class JoinProgressTest {
    private final SimulatedTime time = new SimulatedTime();
    private final long start = time.nanoTime();

    private boolean isWithin(int timeouts) {
        return time.nanoTime() - start < timeouts * JoinProgress.PROGRESS_TIMEOUT.toNanos();
    }

    @Test
    void shouldFailWhenThereIsNoProgress() {
        JoinProgress catchUp = new JoinProgress(new AppliedIndex(), () -> 7, () -> false, time);
        String message = assertThrows(IOException.class, () -> catchUp.await(1)).getMessage();
        assertTrue(message.contains("applied 0 of 1, fetched 7 bytes"), message);
        assertTrue(!isWithin(1) && isWithin(2));
    }

    @Test
    void shouldWaitAsLongAsBytesArrive() {
        AtomicLong bytes = new AtomicLong();
        JoinProgress catchUp = new JoinProgress(
                new AppliedIndex(), () -> isWithin(2) ? bytes.incrementAndGet() : 0, () -> false, time);
        assertThrows(IOException.class, () -> catchUp.await(1));
        assertFalse(isWithin(3), "gave up although bytes arrived");
    }

    /** A restart would not free any space. */
    @Test
    void shouldWaitAsLongAsDiskSpaceIsMissing() {
        JoinProgress catchUp = new JoinProgress(new AppliedIndex(), () -> 7, () -> isWithin(2), time);
        assertThrows(IOException.class, () -> catchUp.await(1));
        assertFalse(isWithin(2), "gave up although only space was missing");
    }

    @Test
    void shouldReturnImmediatelyWhenTheIndexIsApplied() throws Exception {
        new JoinProgress(new AppliedIndex(), () -> 0, () -> false, time).await(0);
        assertEquals(start, time.nanoTime());
    }
}
