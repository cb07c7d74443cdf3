package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.FailStop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs in simulated time. SelfRepairIT uses real peers. */
class RepairLoopTest implements Clock {
    private static final Exception DAMAGE = new FailStop.RepairableException(new IOException("a bad block"));

    private final List<String> exits = new ArrayList<>();
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private int starts;
    private long nanos;

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long currentTimeMillis() {
        return 0;
    }

    /** If the halt is expected to complete, simulated time does not advance, so the halt cannot time out by chance. */
    @Override
    public void sleep(Duration time) throws InterruptedException {
        if (disk.isDone()) {
            Clock.SYSTEM.sleep(time);
        } else {
            nanos += time.toNanos();
        }
    }

    @AfterEach
    void release() {
        disk.complete(null);
    }

    /** Runs the loop. Each time the peer starts, it detects corruption after the next of the given lifetimes. */
    private void run(RepairLoop.Running peer, Duration... lifetimes) throws Exception {
        RepairLoop.Starter starter = (failStop, isCorrupt) -> {
            nanos += lifetimes[starts++].toNanos();
            assertFalse(isCorrupt.getAsBoolean());
            failStop.stop("damage " + starts, DAMAGE);
            failStop.stop("a consequence", new IllegalStateException());
            assertTrue(isCorrupt.getAsBoolean());
            return peer;
        };
        new RepairLoop(starter, (what, cause) -> exits.add(what), this).run();
    }

    @Test
    void shouldRestartAtMostOnceAMinute() throws Exception {
        disk.complete(null);

        run(
                new RepairLoop.Running(disk::join, () -> true),
                Duration.ZERO,
                Duration.ofSeconds(60),
                Duration.ofSeconds(59));

        assertEquals(List.of("damage 3"), exits);
    }

    @Test
    void shouldExitIfThePeerHangsWhileItHalts() throws Exception {
        run(new RepairLoop.Running(disk::join, () -> true), Duration.ZERO);

        assertEquals(List.of("damage 1"), exits);
        assertEquals(RepairLoop.HALT_TIMEOUT.toNanos(), nanos);
    }

    @Test
    void shouldExitIfThePeerKeepsItsFilesOpen() throws Exception {
        run(new RepairLoop.Running(() -> {}, () -> false), Duration.ZERO);

        assertEquals(List.of("damage 1"), exits);
    }

    @Test
    void shouldExitIfThePeerFailsToHalt() throws Exception {
        disk.completeExceptionally(new IOException("cannot close"));

        run(new RepairLoop.Running(disk::join, () -> true), Duration.ZERO);

        assertEquals(List.of("damage 1"), exits);
    }
}
