package io.cairn.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private final AtomicInteger polls = new AtomicInteger();

    @Test
    void shouldReturnTheFirstAcceptedValue() {
        assertEquals(3, Await.value("three polls", polls::incrementAndGet, count -> count >= 3));
    }

    @Test
    void shouldRetryAnUnreachableServerAndReportItOnTimeout() {
        RuntimeException unreachable = Status.UNAVAILABLE.asRuntimeException();
        Await.Overdue overdue = assertThrows(
                Await.Overdue.class,
                () -> Await.until("a response", Duration.ZERO, () -> {
                    throw unreachable;
                }));
        assertSame(unreachable, overdue.getCause());
    }

    @Test
    void shouldNotRetryOtherExceptions() {
        assertThrows(
                IllegalStateException.class,
                () -> Await.until("never", () -> {
                    throw new IllegalStateException();
                }));
    }

    @Test
    void shouldRetryFailedAssertions() {
        Await.passes(() -> assertEquals(3, polls.incrementAndGet()));
    }

    @Test
    void shouldThrowTheFailureOfAFuture() {
        assertThrows(ExecutionException.class, () -> Await.result(CompletableFuture.failedFuture(new Error())));
    }

    @Test
    void shouldFailWhenAConditionStopsHolding() {
        assertThrows(
                AssertionError.class, () -> Await.holds("few polls", Await.LONG, () -> polls.incrementAndGet() < 3));
        assertEquals(3, polls.get());
    }

    @Test
    void shouldReturnACounterOnlyAfterItStopsChanging() {
        assertEquals(5, Await.stable("five", Duration.ofMillis(30), () -> Math.min(5, polls.incrementAndGet())));
    }

    @Test
    void shouldCheckAConditionForTheWholePeriod() {
        Duration period = Duration.ofMillis(30);
        long start = System.nanoTime();
        Await.holds("always", period, () -> true);
        assertTrue(System.nanoTime() - start >= period.toNanos());
    }
}
