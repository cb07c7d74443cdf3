package io.cairn.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;

/** Limits the number and the duration of the handler calls of one consumer, over all its shards. Thread-safe. */
final class HandlerCalls {
    /** A call of the handler for a record, or for a batch that begins with that record. */
    record Call(LogRecord record, Duration timeout, long beganNanos) {
        boolean isOverdue() {
            return Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(timeout) >= 0;
        }
    }

    /** How long a {@link Turn} lasts. No handler timeout is shorter. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Semaphore permits;
    private final AtomicReference<Duration> timeout;

    HandlerCalls(ConsumerOptions options) {
        this.permits = new Semaphore(options.concurrency(), true);
        this.timeout = new AtomicReference<>(options.handlerTimeout());
    }

    /**
     * The right of one shard to call the handler. The shard keeps it for several short calls, because passing it on costs
     * a switch between threads. Not thread-safe.
     */
    final class Turn {
        private boolean isHeld;
        private long beganNanos;

        /** Returns a call, which must be passed to {@link #end}, or empty if the other calls take longer than the wait. */
        Optional<Call> tryBegin(LogRecord record, Duration wait) throws InterruptedException {
            if (!isHeld) {
                if (!permits.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                    return Optional.empty();
                }
                isHeld = true;
                beganNanos = System.nanoTime();
            }
            return Optional.of(new Call(record, Objects.requireNonNull(timeout.get()), System.nanoTime()));
        }

        /** Allows more time after an overdue call. Otherwise two instances could take a slow record from each other forever. */
        void end(Call call) {
            if (System.nanoTime() - beganNanos < TURN_NANOS) {
                return;
            }
            if (call.isOverdue()) {
                timeout.accumulateAndGet(
                        call.timeout().multipliedBy(2), BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
            release();
        }

        /** Lets other shards call the handler. The shard must call this before it waits for anything. */
        void release() {
            if (isHeld) {
                isHeld = false;
                permits.release();
            }
        }
    }
}
