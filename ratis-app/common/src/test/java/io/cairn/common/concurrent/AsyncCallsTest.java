package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AsyncCallsTest {
    private final CallbackExecutor callbacks = new CallbackExecutor("callback");
    private final AsyncCalls calls = new AsyncCalls(callbacks, Duration.ofMinutes(2), IllegalStateException::new);

    private CompletableFuture<Integer> write(CompletableFuture<Integer> call) {
        return calls.start(true, () -> call, Function.identity());
    }

    @Test
    void shouldRunShortCallbacksInOrderAndNotOnTheThreadThatCompletesTheCall() {
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            CompletableFuture<Integer> call = new CompletableFuture<>();
            write(call)
                    .thenAccept(number ->
                            seen.add(number + " " + Thread.currentThread().getName()));
            call.complete(i);
        }
        calls.drain();
        assertEquals(IntStream.range(0, 1000).mapToObj(i -> i + " callback").toList(), seen);
    }

    @Test
    void shouldContinueWhileACallbackWaitsForALaterOne() {
        CompletableFuture<Void> later = new CompletableFuture<>();
        CompletableFuture<Void> returned = new CompletableFuture<>();
        callbacks.execute(() -> returned.complete(later.join()));
        callbacks.execute(() -> later.complete(null));
        returned.join();
    }

    @Test
    void shouldNotQueueTheResultThatACallbackWaitsForBehindOtherCallbacks() {
        CompletableFuture<Void> all = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(5000);
        Executor later = Delays.after(100, TimeUnit.MICROSECONDS);
        for (int i = left.get(); i > 0; i--) {
            callbacks.execute(() -> {
                write(CompletableFuture.supplyAsync(() -> 1, later))
                        .thenApply(one -> one)
                        .join();
                if (left.decrementAndGet() == 0) {
                    all.complete(null);
                }
            });
        }
        all.join();
    }

    @Test
    void shouldStopWaitingWhenTheApplicationTimesOutOrCancels() {
        CompletableFuture<Integer> call = new CompletableFuture<>();
        CompletionException late =
                assertThrows(CompletionException.class, write(call).orTimeout(10, TimeUnit.MILLISECONDS)::join);
        assertInstanceOf(TimeoutException.class, late.getCause());
        assertFalse(call.isDone());

        write(call).cancel(true);
        assertTrue(call.isCancelled());
    }

    @Test
    void shouldStillRunCallbacksAfterAWaitHasTimedOut() {
        CompletableFuture<Integer> call = new CompletableFuture<>();
        CompletableFuture<Integer> result = write(call);
        assertThrows(TimeoutException.class, () -> result.get(1, TimeUnit.MILLISECONDS));
        CompletableFuture<Integer> doubled = result.thenApply(number -> 2 * number);
        call.complete(21);
        assertEquals(42, doubled.join());
    }

    @Test
    void shouldDrainWritesButNotReadsAndRejectLaterCalls() {
        CompletableFuture<Integer> call = new CompletableFuture<>();
        CompletableFuture<Integer> result = write(call);
        calls.start(false, CompletableFuture::new, Function.identity());
        CompletableFuture<Boolean> drained = CompletableFuture.supplyAsync(() -> {
            calls.drain();
            return result.isDone();
        });
        while (!write(CompletableFuture.completedFuture(0)).isCompletedExceptionally()) {
            Thread.onSpinWait();
        }
        assertFalse(drained.isDone());
        call.complete(1);
        assertTrue(drained.join());
    }

    @Test
    void shouldHoldBackACallerWhileCallbacksAreFarBehind() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        // The executor replaces only ten blocked threads per second.
        for (int i = 0; i < CallbackExecutor.BACKLOG_MAX + 1000; i++) {
            callbacks.execute(released::join);
        }
        CompletableFuture<?> started = CompletableFuture.runAsync(() -> write(new CompletableFuture<>()));
        assertThrows(TimeoutException.class, () -> started.get(200, TimeUnit.MILLISECONDS));
        released.complete(null);
        started.join();
    }
}
