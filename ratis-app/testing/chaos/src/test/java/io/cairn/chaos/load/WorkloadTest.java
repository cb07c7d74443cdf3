package io.cairn.chaos.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.load.Workload.Actor;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    private final Workload workload = new Workload(List::of, 0, new Recorder());

    private record Client(CountDownLatch started, Runnable step) implements Actor {
        @Override
        public Duration act() {
            started.countDown();
            step.run();
            return Duration.ZERO;
        }

        @Override
        public void close() {}
    }

    @Test
    void shouldReportTheExceptionsOfWritersAndReaders() {
        CountDownLatch started = new CountDownLatch(2);
        Client writer = new Client(started, () -> {
            throw new IllegalStateException("wrong record");
        });
        Client reader = new Client(started, () -> {
            throw new AssertionError("wrong order");
        });
        try (workload) {
            workload.add(List.of(writer), List.of(reader));
            workload.start();
            Await.latch(started);
        }
        assertEquals(
                List.of(
                        "client: Client failed: java.lang.AssertionError: wrong order",
                        "client: Client failed: java.lang.IllegalStateException: wrong record"),
                workload.violations().stream().sorted().toList());
    }

    @Test
    void shouldNotReportAClientThatIsInterruptedAtShutdown() {
        CountDownLatch started = new CountDownLatch(1);
        workload.add(List.of(new Client(started, () -> Await.latch(new CountDownLatch(1)))), List.of());
        workload.start();
        Await.latch(started);

        Thread.currentThread().interrupt();
        workload.close();
        assertTrue(Thread.interrupted());
        workload.stopWriting();

        assertEquals(List.of(), workload.violations());
    }
}
