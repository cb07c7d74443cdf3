package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.concurrent.Future;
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
            Await.result(open.schedule(Duration.ZERO, () -> runs.addAndGet(10)));
        }
        assertEquals(10, runs.get());
        assertTrue(periodic.isCancelled());
    }

    @Test
    void shouldRunATaskAgainAfterItFailed() {
        AtomicInteger runs = new AtomicInteger();
        Future<?> schedule = SharedScheduler.every(Duration.ofMillis(1), () -> {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("as the test wants");
            }
        });
        try {
            Await.until("a second run", () -> runs.get() > 1);
        } finally {
            schedule.cancel(false);
        }
    }
}
