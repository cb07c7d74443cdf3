package io.cairn.client;

import io.cairn.client.internal.engine.Engine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Processes the records of a named cursor in the background. {@link LogSource#consume(String, RecordHandler)} starts a
 * consumer. It needs cluster version 8. Thread-safe.
 *
 * <pre>{@code
 * CursorConsumer billing = client.logs("order/")
 *         .consume("billing", order -> List.of(Op.append("invoices", invoiceFor(order))));
 * }</pre>
 *
 * <p>The operations that the handler returns take effect exactly once, because they are committed together with the
 * cursor. The handler itself may run more than once for a record. For side effects outside Cairn, use
 * {@link LogRecord#sequence} as an idempotency key.
 *
 * <p>While more records are available, the consumer gathers {@link Op#append} operations for up to 100 ms, and
 * commits them in the background, in the order in which they were returned. It commits them first if the handler returns any other operation, if the
 * handler's thread calls the cluster, or if another thread reads one of those logs through the same client while the
 * handler runs. Successive calls of the handler may run on different threads.
 *
 * <ul>
 *   <li>If the handler throws, or the cluster rejects its operations, the consumer retries the record with a backoff,
 *       by default indefinitely. Later records that the handler has already received are delivered again.
 *   <li>A record becomes a {@link DeadLetter} after a {@link NonRetryableException}, if its value is malformed, or
 *       after {@link ConsumerOptions#maxAttempts(int)} attempts. The consumer continues once the dead letter is stored.
 *   <li>Failures that the record did not cause never count as attempts. Examples are an outage of the cluster, a full
 *       quota, a suspended state machine, a missing permission, and records that were trimmed before the cursor reached
 *       them.
 *   <li>A consumer that cannot continue logs an error through SLF4J, and reports it in {@link #problems}.
 *   <li>The instances that use the same cursor divide its {@linkplain ConsumerOptions#shards(int) shards} among
 *       themselves. An instance holds its shards with a lease, and hands a shard over between two records, or after the
 *       {@linkplain ConsumerOptions#handlerTimeout(Duration) handler timeout}. An instance without a shard is a standby.
 * </ul>
 *
 * <p>{@link LogSource#work} returns the same type for a worker of a queue, which has jobs instead of shards.
 *
 * <p>The consumer keeps the JVM running until it or its client is closed, or the cursor is deleted.
 */
public final class CursorConsumer implements AutoCloseable {
    /** A handler that processes one record at a time. */
    @FunctionalInterface
    public interface RecordHandler {
        /**
         * Processes a record, and returns the operations to commit together with the cursor. The list may be empty. The
         * handler's later calls to the cluster see these operations; see {@link CursorConsumer}.
         */
        List<Op> handle(LogRecord record) throws Exception;
    }

    /** A handler that processes the available records in batches of up to {@link ConsumerOptions#batchSize}. */
    @FunctionalInterface
    public interface BatchHandler {
        /**
         * Processes a batch, and returns the operations to commit together with the cursor. If a batch fails, the
         * consumer passes its records to the handler again, one record per batch.
         */
        List<Op> handle(List<LogRecord> records) throws Exception;
    }

    /**
     * A handler that processes one decoded record at a time.
     *
     * @param <V> the type of the values
     */
    @FunctionalInterface
    public interface ValueHandler<V> {
        /** Like {@link RecordHandler#handle}. The delivery contains the record, and describes the earlier attempts. */
        List<Op> handle(V value, Delivery delivery) throws Exception;
    }

    private final Engine engine;
    private final CompletableFuture<Void> stopped;

    /** @param stopped completes after the engine, on a thread that the application may block */
    CursorConsumer(Engine engine, CompletableFuture<Void> stopped) {
        this.engine = engine;
        this.stopped = stopped;
    }

    /** Returns whether this consumer is processing at least one shard. Returns false for a standby. A worker of a queue counts as one shard. */
    public boolean isActive() {
        return activeShards() > 0;
    }

    /** Returns the number of shards that this consumer is processing. */
    public int activeShards() {
        return engine.activeShards();
    }

    /**
     * Returns what keeps this instance from continuing, each with its remedy, or an empty list. It reports ten failures in a
     * row, and immediately a missing permission, a full quota, a dead letter that cannot be stored, a value that newer code
     * has written, missed records, and a handler that exceeds its timeout.
     */
    public List<String> problems() {
        return engine.problems();
    }

    /**
     * Returns a future that completes when the consumer has stopped. The future fails if the cursor was deleted or has
     * an invalid name.
     */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Finishes the current records, and then leaves all shards to the other instances until {@link #resume} is called.
     * Does not block.
     */
    public void pause() {
        engine.pause();
    }

    /** Ends a {@link #pause}. Does not block. */
    public void resume() {
        engine.resume();
    }

    /** Begins to stop, like {@link #close}, but does not wait. Use it to stop several consumers at the same time. */
    public void stop() {
        engine.stop();
    }

    /**
     * Like {@link #stop()}, but interrupts the handler sooner. Has no effect on a consumer that is already stopping.
     *
     * @param grace how long the handler may still run, from 0 to 30 seconds
     */
    public void stop(Duration grace) {
        if (grace.isNegative() || grace.compareTo(Engine.HANDLER_GRACE) > 0) {
            throw new IllegalArgumentException("the grace period must be from 0 to 30 seconds: " + grace);
        }
        engine.stop(grace);
    }

    /**
     * Stops the consumer, waits until the handler has returned and its operations are committed, and releases the
     * shards. If the handler takes more than 30 seconds, it is interrupted, and the next consumer processes the record
     * again. When called from the handler, this method returns immediately. The cursor remains stored in the cluster.
     */
    @Override
    public void close() {
        stop();
        if (engine.isHandlerThread()) {
            return;
        }
        try {
            stopped.get(Engine.STOP_TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The future of stopped() reports the outcome.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
