package io.cairn.log.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StartBarrierTest {
    private static final CompletableFuture<Long> NO_LEADER =
            CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    private static final CompletableFuture<Boolean> YES = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> NO = CompletableFuture.completedFuture(false);

    @Test
    void shouldHoldUntilAllIsAppliedThatWasCommittedWhenItFirstAsked() throws Exception {
        AtomicLong committed = new AtomicLong(100);
        AtomicLong applied = new AtomicLong(97);
        StartBarrier barrier = new StartBarrier(
                () -> CompletableFuture.completedFuture(committed.getAndAdd(1000)),
                () -> YES,
                applied::incrementAndGet,
                Duration.ofMinutes(1));
        assertTrue(barrier.await());
        assertEquals(100, applied.get());
    }

    @Test
    void shouldGoOnAskingWhileAMajorityIsThereAndNobodyLeadsIt() throws Exception {
        AtomicLong asked = new AtomicLong();
        long began = System.nanoTime();
        // Longer than a peer without a majority would wait.
        StartBarrier barrier = new StartBarrier(
                () -> System.nanoTime() - began < Duration.ofSeconds(3).toNanos()
                        ? NO_LEADER
                        : CompletableFuture.completedFuture(asked.incrementAndGet()),
                () -> YES,
                () -> 5,
                Duration.ofMillis(1500));
        assertTrue(barrier.await());
        assertEquals(1, asked.get());
    }

    /** A request that went unanswered because this peer stalled says nothing about the others. */
    @Test
    void shouldAskAgainAfterItStoodStill() throws Exception {
        AtomicLong asked = new AtomicLong();
        StartBarrier barrier = new StartBarrier(
                () -> asked.get() < 2 ? NO_LEADER : CompletableFuture.completedFuture(5L),
                () -> asked.incrementAndGet() == 1
                        ? CompletableFuture.supplyAsync(
                                () -> false, CompletableFuture.delayedExecutor(1500, TimeUnit.MILLISECONDS))
                        : YES,
                () -> 5,
                Duration.ofMillis(2000));
        assertTrue(barrier.await());
    }

    @Test
    void shouldGiveUpWhenNoMajorityCanBeReached() throws Exception {
        StartBarrier barrier = new StartBarrier(() -> NO_LEADER, () -> NO, () -> 5, Duration.ofMillis(200));
        assertFalse(barrier.await());
    }
}
