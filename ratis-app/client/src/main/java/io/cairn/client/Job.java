package io.cairn.client;

import io.cairn.client.internal.Calls;
import io.cairn.client.internal.engine.Failure;
import io.cairn.client.internal.engine.HandlerCalls;
import io.cairn.common.Codec;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** One attempt of a worker to process a record of a work queue. See {@link LogSource#work}. Thread-safe. */
public final class Job {
    /** Processes jobs. With a concurrency above 1, it must be thread-safe. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Processes a job, and returns the operations to commit together with its completion. The list may be empty. If the
         * handler throws, the job is retried with a backoff, or becomes a {@link DeadLetter}.
         */
        List<Op> handle(Job job) throws Exception;
    }

    private final LogRecord record;
    private final HandlerCalls.Call call;

    Job(LogRecord record, HandlerCalls.Call call) {
        this.record = record;
        this.call = call;
    }

    /** Returns the record. Use its sequence number as an idempotency key for effects outside Cairn. */
    public LogRecord record() {
        return record;
    }

    /** Returns the decoded value. If it is malformed, the job becomes a {@link DeadLetter}; see {@link NonRetryableException#decode}. */
    public <V> V value(Codec<V> codec) {
        return NonRetryableException.decode(record, codec);
    }

    /** Returns the number of this attempt, beginning at 1. The cluster counts the attempts of all workers. */
    public int attempt() {
        return call.attempt();
    }

    /**
     * Moves the job's deadline to this time from now. Blocks.
     *
     * @throws CairnException with FENCED if this worker has lost the job
     * @throws IllegalArgumentException if the time is negative, or more than 1,000 years
     */
    public void extend(Duration timeout) {
        Calls.await(call.extend(checkRange(timeout)));
    }

    /**
     * Returns the exception that a handler throws to get another attempt after a delay, instead of after the backoff. The
     * attempt counts as failed.
     *
     * @throws IllegalArgumentException if the delay is negative, or more than 1,000 years
     */
    public RuntimeException retryAfter(Duration delay) {
        return new Failure.RetryLater(checkRange(delay));
    }

    private static Duration checkRange(Duration time) {
        if (time.isNegative() || time.compareTo(ChronoUnit.MILLENNIA.getDuration()) > 0) {
            throw new IllegalArgumentException("a delay or timeout must be from 0 to 1,000 years: " + time);
        }
        return time;
    }
}
