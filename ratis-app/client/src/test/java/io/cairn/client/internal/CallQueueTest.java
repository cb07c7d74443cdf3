package io.cairn.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallQueueTest {
    private final CallQueue queue = new CallQueue(Duration.ofHours(1), true);
    private final CompletableFuture<Integer> response = new CompletableFuture<>();
    private final List<Integer> sent = new ArrayList<>();

    private CompletableFuture<Integer> submit(int number) {
        return queue.submit(deadline -> {
            sent.add(number);
            return response.copy();
        });
    }

    @Test
    void shouldSendSomeQueueMoreAndRejectTheRest() {
        List<Integer> numbers = IntStream.range(0, CallQueue.IN_FLIGHT_MAX + CallQueue.WAITING_MAX)
                .boxed()
                .toList();
        List<CompletableFuture<Integer>> calls =
                numbers.stream().map(this::submit).toList();
        assertEquals(CallQueue.IN_FLIGHT_MAX, sent.size());
        CompletableFuture<Integer> tooMany = submit(-1);
        assertTrue(tooMany.isDone());
        CairnException refused = assertThrows(CairnException.class, () -> Calls.await(tooMany));
        assertEquals(Kind.OVERLOADED, refused.kind());
        assertEquals(Applied.NO, refused.applied());
        response.complete(1);
        assertEquals(numbers, sent);
        assertTrue(calls.stream().allMatch(call -> call.getNow(0) == 1));
    }

    @Test
    void shouldNotSendWhatWasCancelledWhileItWaited() {
        IntStream.range(0, CallQueue.IN_FLIGHT_MAX).forEach(this::submit);
        submit(-1).cancel(true);
        response.complete(1);
        assertFalse(sent.contains(-1));
    }

    @Test
    void shouldNotInheritTheCancellationOfTheCallThatFreedItsSlot() {
        IntStream.range(0, CallQueue.IN_FLIGHT_MAX).forEach(this::submit);
        CompletableFuture<Boolean> cancelled = queue.submit(
                deadline -> CompletableFuture.completedFuture(Context.current().isCancelled()));
        Context.CancellableContext other = Context.ROOT.withCancellation();
        other.cancel(null);
        other.run(() -> response.complete(1));
        assertFalse(cancelled.getNow(true));
    }

    @Test
    void shouldFreeTheSlotOfACallThatThrows() {
        for (int i = 0; i < CallQueue.IN_FLIGHT_MAX; i++) {
            CompletableFuture<?> call = queue.submit(deadline -> {
                throw new IllegalArgumentException("invalid host");
            });
            assertTrue(call.isCompletedExceptionally());
        }
        submit(1);
        assertEquals(List.of(1), sent);
    }
}
