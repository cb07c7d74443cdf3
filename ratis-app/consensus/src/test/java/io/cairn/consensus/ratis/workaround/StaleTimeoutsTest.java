package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.testkit.Await;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.junit.jupiter.api.Test;

/** Tests the failures that are not retried. {@code RatisLogIT} tests a retry with Ratis' real timers. */
class StaleTimeoutsTest {
    private static void assertNoRetry(Future<?> closed, IOException failure) {
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<?> reply = StaleTimeouts.retry(Await.LONG, closed, millis -> {
            requests.incrementAndGet();
            return CompletableFuture.failedFuture(failure);
        });
        assertSame(failure, assertThrows(CompletionException.class, reply::join).getCause());
        assertEquals(1, requests.get());
    }

    @Test
    void shouldNotRetryAfterTheDivisionHasClosed() {
        assertNoRetry(CompletableFuture.completedFuture(true), new TimeoutIOException("early"));
    }

    @Test
    void shouldNotRetryOtherFailures() {
        assertNoRetry(new CompletableFuture<>(), new IOException("broken"));
    }
}
