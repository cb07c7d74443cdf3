package io.cairn.consensus.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupBarrierTest {
    private static final CompletableFuture<Long> NO_LEADER =
            CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    private static final CompletableFuture<Boolean> YES = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> NO = CompletableFuture.completedFuture(false);
    private static final BooleanSupplier SILENCE = () -> false;

    private final SimulatedTime time = new SimulatedTime();
    private final long startNanos = time.nanoTime();

    @Test
    void shouldWaitUntilTheFirstCommitIndexIsApplied() throws Exception {
        AtomicLong committed = new AtomicLong(100);
        AtomicLong applied = new AtomicLong(97);
        StartupBarrier barrier = new StartupBarrier(
                () -> CompletableFuture.completedFuture(committed.getAndAdd(1000)),
                () -> YES,
                SILENCE,
                applied::incrementAndGet,
                time);
        assertTrue(barrier.await(0, () -> false));
        assertEquals(100, applied.get());
    }

    /** A snapshot takes ten minutes, in which 10 entries are committed per second. The peer then applies 30 per second. */
    @Test
    void shouldAlsoApplyWhatWasCommittedDuringALongTransfer() throws Exception {
        LongSupplier committed = () -> 100 + millis() / 100;
        LongSupplier applied =
                () -> millis() < 600_000 ? 0 : Math.min(committed.getAsLong(), 100 + (millis() - 600_000) * 3 / 100);

        assertTrue(barrier(committed, applied).await(0, () -> false));
        assertEquals(committed.getAsLong(), applied.getAsLong(), 10);
    }

    @Test
    void shouldNotWaitForeverIfItCannotKeepUp() throws Exception {
        assertTrue(barrier(() -> 100 + millis() / 10, () -> millis() / 100).await(0, () -> false));
        assertEquals(10_000 + 30_000, millis(), 1100);
    }

    /** Ratis is reopened after a snapshot install, and knows no leader for a moment. */
    @ParameterizedTest
    @CsvSource({"2000, 12000", "100000, 15000"})
    void shouldWaitBrieflyForALeaderAfterReachingTheFirstIndex(long leaderlessMillis, long opensAt) throws Exception {
        StartupBarrier barrier = new StartupBarrier(
                () -> millis() >= 10_000 && millis() < 10_000 + leaderlessMillis
                        ? NO_LEADER
                        : CompletableFuture.completedFuture(100L),
                () -> YES,
                SILENCE,
                () -> millis() / 100,
                time);

        assertTrue(barrier.await(0, () -> false));
        assertEquals(opensAt, millis(), 100);
    }

    @Test
    void shouldStopChasingTheLeaderIfAnEntryNeedsAnOperator() throws Exception {
        assertTrue(barrier(() -> 100 + millis() / 10, () -> millis() / 100).await(0, () -> millis() > 12_000));
        assertEquals(12_000, millis(), 1100);
    }

    private StartupBarrier barrier(LongSupplier committed, LongSupplier applied) {
        return new StartupBarrier(
                () -> CompletableFuture.completedFuture(committed.getAsLong()), () -> YES, SILENCE, applied, time);
    }

    private long millis() {
        return Duration.ofNanos(time.nanoTime() - startNanos).toMillis();
    }

    /** The index included entries that were never committed, and the next leader's log is shorter. */
    @Test
    void shouldNotWaitForAnIndexThatWasLostWithItsLeader() throws Exception {
        AtomicLong index = new AtomicLong(100);
        long began = time.nanoTime();
        StartupBarrier barrier = new StartupBarrier(
                () -> CompletableFuture.completedFuture(index.getAndSet(95)),
                () -> YES,
                SILENCE,
                () -> {
                    assertTrue(time.nanoTime() - began < StartupBarrier.ALONE_AFTER.toNanos(), "still waiting");
                    return 95;
                },
                time);

        assertTrue(barrier.await(0, () -> false));
    }

    @Test
    void shouldKeepWaitingWhileAMajorityHasNoLeader() throws Exception {
        long began = time.nanoTime();
        // Longer than a peer without a majority would wait.
        StartupBarrier barrier = new StartupBarrier(
                () -> time.nanoTime() - began < 2 * StartupBarrier.ALONE_AFTER.toNanos()
                        ? NO_LEADER
                        : CompletableFuture.completedFuture(5L),
                () -> YES,
                SILENCE,
                () -> 5,
                time);
        assertTrue(barrier.await(0, () -> false));
        assertEquals(2 * StartupBarrier.ALONE_AFTER.toMillis(), millis());
    }

    /** A request that timed out because this peer stalled is no evidence that the other peers are down. */
    @Test
    void shouldProbeAgainAfterAPause() throws Exception {
        AtomicLong requests = new AtomicLong();
        StartupBarrier barrier = new StartupBarrier(
                () -> requests.get() < 2 ? NO_LEADER : CompletableFuture.completedFuture(5L),
                () -> {
                    if (requests.incrementAndGet() > 1) {
                        return YES;
                    }
                    time.advance(StartupBarrier.ALONE_AFTER);
                    return NO;
                },
                SILENCE,
                () -> 5,
                time);
        assertTrue(barrier.await(0, () -> false));
    }

    /** On an overloaded host, every probe can time out while the leader's heartbeats and entries arrive. */
    @Test
    void shouldCatchUpWhileItHearsALeaderAlthoughItsProbesFail() throws Exception {
        long began = time.nanoTime();
        LongSupplier applied = () -> Duration.ofNanos(time.nanoTime() - began).toSeconds();
        StartupBarrier barrier =
                new StartupBarrier(() -> CompletableFuture.completedFuture(60L), () -> NO, () -> true, applied, time);

        assertTrue(barrier.await(0, () -> false));
        assertEquals(60, applied.getAsLong());
    }

    @Test
    void shouldGiveUpOnlyAfterTheLeaderHasFallenSilent() throws Exception {
        long silentFrom = time.nanoTime() + 3 * StartupBarrier.ALONE_AFTER.toNanos();
        BooleanSupplier hearsLeader = () -> time.nanoTime() - silentFrom < 0;

        assertFalse(new StartupBarrier(() -> NO_LEADER, () -> NO, hearsLeader, () -> 5, time).await(0, () -> false));
        assertFalse(hearsLeader.getAsBoolean());
    }

    @Test
    void shouldGiveUpWhenNoMajorityCanBeReached() throws Exception {
        StartupBarrier barrier = new StartupBarrier(() -> NO_LEADER, () -> NO, SILENCE, () -> 5, time);
        assertFalse(barrier.await(0, () -> false));
    }

    @Test
    void shouldReplayItsOwnCommitsEvenWithoutAMajority() throws Exception {
        long began = time.nanoTime();
        LongSupplier applied = () -> Duration.ofNanos(time.nanoTime() - began).toSeconds();
        assertFalse(new StartupBarrier(() -> NO_LEADER, () -> NO, SILENCE, applied, time).await(60, () -> false));
        assertTrue(applied.getAsLong() >= 60);
    }

    /** The leader has moved. The operator needs this peer's client port to announce the leader's new address. */
    @Test
    void shouldGiveUpOnALeaderThatItHearsButCanNeverCall() throws Exception {
        long began = time.nanoTime();
        BooleanSupplier hearsLeader = () -> {
            assertTrue(time.nanoTime() - began < Duration.ofMinutes(1).toNanos(), "still waiting");
            return true;
        };
        assertFalse(new StartupBarrier(() -> NO_LEADER, () -> NO, hearsLeader, () -> 5, time).await(0, () -> false));
    }
}
