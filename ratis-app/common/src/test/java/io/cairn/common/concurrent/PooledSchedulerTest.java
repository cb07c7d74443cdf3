package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PooledSchedulerTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Scheduler scheduler = new PooledScheduler("tested");

    @AfterEach
    void close() {
        scheduler.close();
    }

    private static void awaitEarlierTasks(Scheduler of) throws Exception {
        of.schedule(Duration.ZERO, () -> {}).get(1, TimeUnit.MINUTES);
    }

    @Test
    void shouldRunTasksOneAtATimeAndInOrder() throws Exception {
        List<Integer> order = new ArrayList<>();
        IntStream.range(0, 10_000).forEach(i -> scheduler.execute(() -> order.add(i)));
        awaitEarlierTasks(scheduler);
        assertEquals(IntStream.range(0, 10_000).boxed().toList(), order);
    }

    @Test
    void shouldNotDelayAnotherSchedulerWhileATaskBlocks() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        scheduler.schedule(Duration.ZERO, released::join);
        try (Scheduler other = new PooledScheduler("other");
                Scheduler timer = new TimerScheduler()) {
            awaitEarlierTasks(other);
            awaitEarlierTasks(timer);
        } finally {
            released.complete(null);
        }
    }

    @Test
    void shouldNameTheThreadAfterTheScheduler() throws Exception {
        assertEquals(
                "tested",
                CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), scheduler)
                        .get(1, TimeUnit.MINUTES));
    }

    @Test
    void shouldNotRunATaskThatWasCancelledAfterItBecameDue() throws Exception {
        AtomicBoolean ran = new AtomicBoolean();
        CompletableFuture<Void> released = new CompletableFuture<>();
        scheduler.execute(released::join);
        Future<?> due = scheduler.schedule(Duration.ZERO, () -> ran.set(true));
        try (Scheduler timer = new TimerScheduler()) {
            awaitEarlierTasks(timer);
        }
        due.cancel(false);
        released.complete(null);
        awaitEarlierTasks(scheduler);
        assertFalse(ran.get());
    }

    @Test
    void shouldRunAPeriodicTaskAgainAfterItFailed() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        scheduler.every(Duration.ofMillis(1), () -> {
            runs.countDown();
            if (runs.getCount() == 1) {
                throw new IllegalStateException("as the test wants");
            }
        });
        assertTrue(runs.await(1, TimeUnit.MINUTES), "there was no second run");
    }

    @Test
    void shouldInterruptTheRunningTaskAndDropTheOthersWhenClosed() throws InterruptedException {
        CountDownLatch running = new CountDownLatch(1);
        AtomicBoolean interrupted = new AtomicBoolean();
        AtomicInteger dropped = new AtomicInteger();
        scheduler.execute(() -> {
            running.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                interrupted.set(true);
            }
        });
        scheduler.execute(dropped::incrementAndGet);
        Future<?> periodic = scheduler.every(Duration.ofDays(1), dropped::incrementAndGet);
        assertTrue(running.await(1, TimeUnit.MINUTES));

        scheduler.closeAndAwait(LONG);
        scheduler.execute(dropped::incrementAndGet);

        assertTrue(interrupted.get());
        assertTrue(periodic.isCancelled());
        assertEquals(0, dropped.get());
    }

    @Test
    void shouldNotPassAnInterruptOnToTheNextTask() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        scheduler.execute(() -> {
            released.join();
            Thread.currentThread().interrupt();
        });
        CompletableFuture<Boolean> next = CompletableFuture.supplyAsync(Thread::interrupted, scheduler);
        released.complete(null);
        assertFalse(next.get(1, TimeUnit.MINUTES));
    }
}
