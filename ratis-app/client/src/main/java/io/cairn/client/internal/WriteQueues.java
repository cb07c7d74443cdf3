package io.cairn.client.internal;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Delays;
import io.grpc.Context;
import io.grpc.SynchronizationContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches a client's writes. Each queue has one batch in flight, which preserves the order of the writes. If many writes are waiting, it also pipelines
 * further batches, whose order the cluster preserves.
 * Thread-safe.
 *
 * @param <W> a write, such as an append
 * @param <R> its result
 */
final class WriteQueues<W, R> {
    /**
     * The maximum size of a batch. It is large enough to amortize the fixed cost of a Raft log entry, and below the
     * peers' default request size limit.
     */
    static final int BATCH_BYTES_MAX = 1 << 20;

    /**
     * The total capacity of the queues, in batches. It is small enough that even a slow cluster processes all queued
     * batches within the timeout.
     */
    static final int BATCHES_MAX = 16;

    /** The size of the waiting writes from which they are pipelined. Smaller batches would cost more than their overlap gains. */
    private static final int PIPELINED_BYTES_MIN = 256 << 10;

    /** The longest wait for callers that are about to write again; see {@link WriteQueue#gather}. */
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The maximum number of idle queues that are tracked as in doubt, which means that their last batch may still be
     * applied. It equals the cluster's session limit. A bound is needed because an application may write to each log
     * only once, and without a later write, the log's queue would be tracked forever.
     */
    private static final int IN_DOUBT_MAX = 16_384;

    /** Defines how one kind of write is measured and sent. */
    interface Protocol<W, R> {
        /** Returns the size that counts against the limits of a batch and of the queues. */
        long bytes(W write);

        /** Returns whether the write could make its whole batch fail, so that it must be sent alone. */
        default boolean isConditional(W write) {
            return false;
        }

        /**
         * Sends one batch, and retries it when that is safe.
         *
         * @return one completed future per write for a non-empty prefix of the batch. The remaining writes were not
         * applied
         */
        CompletableFuture<List<CompletableFuture<R>>> send(
                String queue, List<W> batch, SessionPool.Series series, Deadline deadline);

        /**
         * Sends a batch while earlier batches are in flight.
         *
         * @return null if the batch was not sent, or else a function to call once the earlier batches have ended. It returns the same as {@link #send}
         */
        default @Nullable Supplier<CompletableFuture<List<CompletableFuture<R>>>> sendPipelined(
                String queue, List<W> batch, SessionPool.Series series, Deadline deadline) {
            return null;
        }
    }

    /** A batch that was sent, and the function that returns its results. */
    private record Sent<W, R>(
            List<Write<W, R>> batch, Supplier<CompletableFuture<List<CompletableFuture<R>>>> results) {}

    /** See {@link #add}. */
    private record Write<W, R>(
            W request, long bytes, boolean blocking, Deadline deadline, CompletableFuture<R> result) {}

    private final Duration timeout;
    private final Supplier<SessionPool.Series> newSeries;
    private final Protocol<W, R> protocol;

    private final Lock lock = new ReentrantLock();
    private final Condition space = lock.newCondition();

    /** The queues with a batch in flight. */
    private final Map<String, WriteQueue> queues = new HashMap<>();

    /** The idle queues with a batch that may still be applied, oldest first. */
    private final Map<String, SessionPool.Series> inDoubt = new LinkedHashMap<>();

    private long queuedBytes;

    /**
     * The current batch size limit. When the cluster rejects a batch as too large, the limit drops to half of that
     * batch's size.
     */
    private long batchBytes = BATCH_BYTES_MAX;

    /** The size of the largest batch that the cluster has accepted. A rejection for its size would interrupt the batches around a pipelined batch. */
    private volatile long acceptedBytes;

    WriteQueues(Duration timeout, Supplier<SessionPool.Series> newSeries, Protocol<W, R> protocol) {
        this.timeout = timeout;
        this.newSeries = newSeries;
        this.protocol = protocol;
    }

    /**
     * Queues a write, and blocks while there is no space for it.
     *
     * @param blocking whether the calling thread will wait for the result
     */
    CompletableFuture<R> add(String name, W request, boolean blocking) {

        Write<W, R> write = new Write<>(
                request, protocol.bytes(request), blocking, Deadline.after(timeout), new PendingCall<>(true));
        try {
            enqueue(name, write).run();
        } catch (CairnException notQueued) {
            write.result.completeExceptionally(notQueued);
        }
        return write.result;
    }

    /** Queues the write, and returns a task that the caller must run outside the lock. */
    private Runnable enqueue(String name, Write<W, R> write) {
        lock.lock();
        try {
            awaitSpace(write.deadline);
            queuedBytes += write.bytes;
            boolean idle = !queues.containsKey(name);
            WriteQueue queue = queues.computeIfAbsent(name, WriteQueue::new);
            Runnable rest = queue.add(write);
            return idle ? () -> queue.sender.execute(queue::sendNext) : rest;
        } finally {
            lock.unlock();
        }
    }

    private void awaitSpace(Deadline deadline) {
        try {
            while (queuedBytes >= BATCHES_MAX * batchBytes) {
                if (space.awaitNanos(deadline.left().toNanos()) <= 0) {
                    throw CallQueue.overloaded();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CairnException(Kind.CANCELLED, Applied.NO, "interrupted while waiting", e);
        }
    }

    private final class WriteQueue {
        private final String name;
        private final SessionPool.Series series;
        private final Deque<Write<W, R>> waiting = new ArrayDeque<>();
        private long waitingBytes;

        /** Runs the steps that send batches and handle their results, one at a time and without recursion. */
        private final SynchronizationContext sender = new SynchronizationContext(
                (thread, bug) -> thread.getUncaughtExceptionHandler().uncaughtException(thread, bug));

        /** The batches in flight after the oldest one. Only {@link #sender} uses it. */
        private final Deque<Sent<W, R>> pipelined = new ArrayDeque<>();

        /** Whether a batch could not be pipelined since the oldest one was sent. Trying again for each write would be slow. */
        private boolean stalled;

        /**
         * The number of new writes that are still expected by {@code returnBy}. The queue expects one for each write of
         * the last batch.
         */
        private int awaited;

        private Deadline returnBy = Deadline.after(Duration.ZERO);

        /**
         * Whether all expected writes arrived in time, as they do from a caller that keeps a fixed number of writes in
         * flight.
         */
        private boolean returned;

        private CompletableFuture<Void> gathered = CompletableFuture.completedFuture(null);

        WriteQueue(String name) {
            this.name = name;
            this.series = Objects.requireNonNullElseGet(inDoubt.remove(name), newSeries);
        }

        /** Adds a write. Call this with the lock held, and run the returned task after releasing the lock. */
        Runnable add(Write<W, R> write) {
            waiting.add(write);
            waitingBytes += write.bytes;
            if (awaited == 0 || --awaited > 0) {
                return waitingBytes < PIPELINED_BYTES_MIN || !series.canPipeline()
                        ? () -> {}
                        : () -> sender.execute(this::sendPipelined);
            }
            returned = !returnBy.left().isZero();
            CompletableFuture<Void> all = gathered;
            return () -> all.complete(null);
        }

        /** Waits for the oldest pipelined batch, or else sends the next batch. */
        private void sendNext() {
            Sent<W, R> oldest = pipelined.poll();
            List<Write<W, R>> batch = oldest == null ? takeOrRetire() : oldest.batch;
            if (batch.isEmpty()) {
                return;
            }
            long since = System.nanoTime();
            detached(
                            oldest == null
                                    ? () -> protocol.send(name, requests(batch), series, batch.get(0).deadline)
                                    : oldest.results)
                    .whenComplete((results, failure) -> sender.execute(
                            () -> ended(batch, results, Calls.cause(failure), System.nanoTime() - since)));
            stalled = false;
            sendPipelined();
        }

        private void sendPipelined() {
            while (!stalled && acceptedBytes >= PIPELINED_BYTES_MIN && series.canPipeline()) {
                List<Write<W, R>> batch = take(PIPELINED_BYTES_MIN, acceptedBytes);
                if (batch.isEmpty()) {
                    return;
                }
                Deadline deadline = batch.get(0).deadline;
                var results = bytes(batch) > acceptedBytes || CallQueue.isLate(deadline, timeout)
                        ? null
                        : detached(() -> protocol.sendPipelined(name, requests(batch), series, deadline));
                stalled = results == null;
                if (results == null) {
                    putBack(batch, Long.MAX_VALUE);
                } else {
                    pipelined.add(new Sent<>(batch, results));
                }
            }
        }

        private void ended(
                List<Write<W, R>> batch,
                List<CompletableFuture<R>> results,
                @Nullable Throwable failure,
                long tookNanos) {
            while (!pipelined.isEmpty() && !series.hasInFlight()) {
                putBack(pipelined.removeLast().batch, Long.MAX_VALUE);
            }
            CompletableFuture<Void> ready =
                    gather(failure == null && pipelined.isEmpty() ? batch : List.of(), tookNanos);
            end(batch, results, failure);
            ready.thenRun(() -> sender.execute(this::sendNext));
        }

        /**
         * Waits for the callers of a batch to write again, so that their next writes share one batch. Without this
         * wait, callers that write in a loop would stay split into two alternating batches. The returned future
         * completes when all callers have written again, or after half of the batch's round trip (at most 2 ms).
         * Asynchronous callers are awaited only if they wrote again in time after the previous batch. Call this method
         * before completing the callers' futures.
         */
        private CompletableFuture<Void> gather(List<Write<W, R>> batch, long tookNanos) {
            lock.lock();
            try {
                long nanos = Math.min(tookNanos / 2, GATHER_NANOS_MAX);
                boolean expected = returned || batch.stream().anyMatch(Write::blocking);
                awaited = batch.size();
                returnBy = Deadline.after(Duration.ofNanos(nanos));
                returned = false;
                if (!expected || awaited == 0 || awaited + waiting.size() == 1 || queuedBytes >= batchBytes) {
                    return CompletableFuture.completedFuture(null);
                }
                CompletableFuture<Void> all = new CompletableFuture<>();
                gathered = all;
                Delays.after(nanos, TimeUnit.NANOSECONDS).execute(() -> all.complete(null));
                return all;
            } finally {
                lock.unlock();
            }
        }

        /** Removes the next batch. If there is none, removes this queue. */
        private List<Write<W, R>> takeOrRetire() {
            lock.lock();
            try {
                List<Write<W, R>> batch = take(0, Long.MAX_VALUE);
                if (batch.isEmpty()) {
                    retire();
                }
                return batch;
            } finally {
                lock.unlock();
            }
        }

        /** Removes the next batch, unless fewer than {@code bytesMin} are waiting. */
        private List<Write<W, R>> take(long bytesMin, long bytesMax) {
            lock.lock();
            try {
                List<Write<W, R>> batch = new ArrayList<>();
                if (waitingBytes < bytesMin) {
                    return batch;
                }
                long bytesLeft = Math.min(bytesMax, batchBytes);
                while (!waiting.isEmpty() && (batch.isEmpty() || joins(batch.get(0), bytesLeft, waiting.element()))) {
                    Write<W, R> next = waiting.remove();
                    queuedBytes -= next.bytes;
                    waitingBytes -= next.bytes;
                    if (!next.result.isDone()) {
                        batch.add(next);
                        bytesLeft -= next.bytes;
                    }
                }
                space.signalAll();
                return batch;
            } finally {
                lock.unlock();
            }
        }

        private void retire() {
            queues.remove(name);
            if (series.isInDoubt()) {
                inDoubt.put(name, series);
            }
            if (inDoubt.size() > IN_DOUBT_MAX) {
                inDoubt.remove(inDoubt.keySet().iterator().next());
            }
        }

        /**
         * Returns whether {@code next} can join the batch. A write that is conditional or about to time out is sent
         * alone, so that its failure does not affect other writes.
         */
        private boolean joins(Write<W, R> first, long bytesLeft, Write<W, R> next) {
            return !protocol.isConditional(first.request)
                    && !protocol.isConditional(next.request)
                    && next.bytes <= bytesLeft
                    && !CallQueue.isLate(first.deadline, timeout);
        }

        private List<W> requests(List<Write<W, R>> batch) {
            return batch.stream().map(Write::request).toList();
        }

        /** Runs a call without the gRPC deadline and cancellation of whichever caller happens to send the batch. */
        private static <T extends @Nullable Object> T detached(Supplier<T> call) {
            Context previous = Context.ROOT.attach();
            try {
                return call.get();
            } finally {
                Context.ROOT.detach(previous);
            }
        }

        private void end(List<Write<W, R>> batch, List<CompletableFuture<R>> results, @Nullable Throwable failure) {
            if (failure == null) {
                acceptedBytes = Math.max(acceptedBytes, bytes(batch.subList(0, results.size())));
                putBack(batch.subList(results.size(), batch.size()), Long.MAX_VALUE);
                for (int i = 0; i < results.size(); i++) {
                    CompletableFuture<R> result = batch.get(i).result;
                    results.get(i).whenComplete((value, rejection) -> {
                        if (rejection == null) {
                            result.complete(value);
                        } else {
                            result.completeExceptionally(rejection);
                        }
                    });
                }
            } else if (batch.size() > 1
                    && failure instanceof CairnException known
                    && known.kind() == Kind.TOO_LARGE
                    && known.applied() == Applied.NO) {
                // Retry in smaller batches. A write that is itself too large eventually fails in a batch of its own.
                putBack(batch, bytes(batch) / 2);
            } else {
                batch.forEach(write -> write.result.completeExceptionally(failure));
            }
        }

        private long bytes(List<Write<W, R>> batch) {
            return batch.stream().mapToLong(Write::bytes).sum();
        }

        /** Puts writes back at the head of the queue, and lowers the size of batches to the given limit. */
        private void putBack(List<Write<W, R>> batch, long batchBytesMax) {
            lock.lock();
            try {
                batchBytes = Math.min(batchBytes, batchBytesMax);
                queuedBytes += bytes(batch);
                waitingBytes += bytes(batch);
                for (int i = batch.size() - 1; i >= 0; i--) {
                    waiting.addFirst(batch.get(i));
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
