package io.cairn.common.concurrent;

import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedSchedulerTest {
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
