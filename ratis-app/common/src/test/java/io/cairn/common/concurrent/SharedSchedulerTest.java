package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedSchedulerTest {
    @Test
    void shouldDropOnlyTheTasksOfAClosedScheduler() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        Scheduler closed = SharedScheduler.newScheduler();
        Future<?> periodic = closed.every(Duration.ofDays(1), runs::incrementAndGet);
        closed.close();
        closed.execute(runs::incrementAndGet);

        try (Scheduler open = SharedScheduler.newScheduler()) {
            open.schedule(Duration.ZERO, () -> runs.addAndGet(10)).get(1, TimeUnit.MINUTES);
        }
        assertEquals(10, runs.get());
        assertTrue(periodic.isCancelled());
    }

    @Test
    void shouldRunATaskAgainAfterItFailed() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        Future<?> schedule = SharedScheduler.every(Duration.ofMillis(1), () -> {
            runs.countDown();
            if (runs.getCount() == 1) {
                throw new IllegalStateException("as the test wants");
            }
        });
        try {
            assertTrue(runs.await(1, TimeUnit.MINUTES), "there was no second run");
        } finally {
            schedule.cancel(false);
        }
    }
}
