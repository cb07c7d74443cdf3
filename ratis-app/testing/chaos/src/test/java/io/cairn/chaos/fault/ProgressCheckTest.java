package io.cairn.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.fault.ProgressCheck.Request;
import io.cairn.testkit.Await;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class ProgressCheckTest {
    private static Request request(String name, BooleanSupplier succeeds) {
        return new Request(name, timeout -> {
            if (!succeeds.getAsBoolean()) {
                throw Status.UNAVAILABLE.asRuntimeException();
            }
        });
    }

    @Test
    void shouldAcceptRequestsThatSucceedWhenRetried() {
        AtomicInteger attempts = new AtomicInteger();
        try (ProgressCheck check = new ProgressCheck(Await.LONG)) {
            check.watch("n1", List.of(request("write", () -> attempts.incrementAndGet() % 3 == 0)));

            assertTrue(check.awaitProgress());
            assertTrue(attempts.get() >= 3);
        }
    }

    @Test
    void shouldReportAnOutageOfReadsThatBeginsAfterProgress() {
        AtomicBoolean readable = new AtomicBoolean(true);
        try (ProgressCheck check = new ProgressCheck(Duration.ofSeconds(1))) {
            check.watch("n1", List.of(request("write", () -> true), request("read", readable::get)));
            assertTrue(check.awaitProgress());
            readable.set(false);

            assertFalse(check.awaitProgress());
            assertEquals(List.of("no read through n1 succeeded within 1000 ms (UNAVAILABLE)"), check.violations());
        }
    }

    @Test
    void shouldExpectNothingOfAnExemptPeer() {
        try (ProgressCheck check = new ProgressCheck(Await.LONG)) {
            check.watch("n1", List.of(request("write", () -> true)));
            check.watch("n2", List.of(request("write", () -> false)));
            check.exempt("n2");

            assertTrue(check.awaitProgress());
        }
    }
}
