package io.cairn.client.internal;

import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import io.grpc.Context;
import io.netty.util.concurrent.FastThreadLocalThread;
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

/** Joins a client's appends into batches. Each log has one batch in flight, which keeps the order of calls. Thread-safe. */
public final class AppendQueues {
    /**
     * The maximum size of a batch. A larger request takes an extra round trip, since it exceeds the peers' flow control
     * window.
     */
    static final int BATCH_BYTES_MAX = 256 << 10;

    /**
     * The bytes counted for each record in addition to its length. This covers the record's framing and bounds the
     * number of tiny records.
     */
    static final int RECORD_OVERHEAD = 64;

    /**
     * The total capacity of the queues, in batches. It is small enough that even a slow cluster processes all queued
     * batches within the timeout.
     */
    static final int BATCHES_MAX = 16;

    /** The longest wait for threads that are about to append again; see {@link LogQueue#gather}. */
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The maximum number of idle logs that are tracked as in doubt, equal to the cluster's session limit. A bound is
     * needed because a program may use each log name only once, so that no later append resolves the doubt.
     */
    private static final int IN_DOUBT_MAX = 16_384;

    /** Whether this thread is running the callbacks of appends. */
    private static final ThreadLocal<Boolean> IN_CALLBACK = ThreadLocal.withInitial(() -> false);

    /** Sends one batch, and retries it as far as that is safe. */
    public interface Sender {
        CompletableFuture<AppendResponse> send(AppendRequest batch, SessionPool.Series series, Deadline deadline);
    }

    /** See {@link #add}. */
    private record Append(
            long expected,
            List<Bytes> records,
            long bytes,
            boolean blocking,
            Deadline deadline,
            CompletableFuture<Long> result) {}

    private final Duration timeout;
    private final Supplier<SessionPool.Series> newSeries;
    private final Sender sender;

    private final Lock lock = new ReentrantLock();
    private final Condition space = lock.newCondition();

    /** The logs with a batch in flight. */
    private final Map<String, LogQueue> queues = new HashMap<>();

    /** The idle logs with a batch that may still be applied, oldest first. */
    private final Map<String, SessionPool.Series> inDoubt = new LinkedHashMap<>();

    private long queuedBytes;

    /**
     * The current batch size limit. When the cluster rejects a batch as too large, it drops to half of that batch's
     * size.
     */
    private long batchBytes = BATCH_BYTES_MAX;

    public AppendQueues(Duration timeout, Supplier<SessionPool.Series> newSeries, Sender sender) {
        this.timeout = timeout;
        this.newSeries = newSeries;
        this.sender = sender;
    }

    /** @param expected the position that the first record must get; 0 for any position */
    public static AppendRequest request(String log, long expected, List<Bytes> records) {
        AppendRequest.Builder request = AppendRequest.newBuilder().setLog(log).setExpected(expected);
        records.forEach(record -> request.addRecords(Wire.toWire(record)));
        return request.build();
    }

    /**
     * Queues an append, and blocks while there is no space for it. The result is the position of its first record.
     *
     * @param expected the position that the first record must get; 0 for any position
     * @param blocking whether the calling thread will wait for the result
     * @throws IllegalStateException if {@code blocking} is set and the calling thread must not block
     */
    public CompletableFuture<Long> add(String log, long expected, List<Bytes> records, boolean blocking) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("an append needs at least one record");
        }
        if (blocking && !mayBlock()) {
            throw new IllegalStateException("a callback must not wait for an append; use async()");
        }
        long bytes = 0;
        for (Bytes record : records) {
            bytes += record.length() + RECORD_OVERHEAD;
        }
        Append append = new Append(
                expected, List.copyOf(records), bytes, blocking, Deadline.after(timeout), new PendingCall<>(true));
        try {
            enqueue(log, append).run();
        } catch (CairnException notQueued) {
            append.result.completeExceptionally(notQueued);
        }
        return append.result;
    }

    /** Queues the append, and returns a task that the caller must run outside the lock. */
    private Runnable enqueue(String log, Append append) {
        lock.lock();
        try {
            awaitSpace(append.deadline);
            queuedBytes += append.bytes;
            boolean idle = !queues.containsKey(log);
            LogQueue queue = queues.computeIfAbsent(log, LogQueue::new);
            Runnable rest = queue.add(append);
            return idle ? queue::drain : rest;
        } finally {
            lock.unlock();
        }
    }

    /** A network thread or a callback must not block, because the same thread may have to send the next batch. */
    private static boolean mayBlock() {
        return !(Thread.currentThread() instanceof FastThreadLocalThread) && !IN_CALLBACK.get();
    }

    private void awaitSpace(Deadline deadline) {
        try {
            while (queuedBytes >= BATCHES_MAX * batchBytes) {
                if (!mayBlock() || space.awaitNanos(deadline.left().toNanos()) <= 0) {
                    throw CallQueue.overloaded();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CairnException(Kind.CANCELLED, Applied.NO, "interrupted while waiting", e);
        }
    }

    private static void asCallback(Runnable task) {
        boolean nested = IN_CALLBACK.get();
        IN_CALLBACK.set(true);
        try {
            task.run();
        } finally {
            IN_CALLBACK.set(nested);
        }
    }

    private final class LogQueue {
        private final String log;
        private final SessionPool.Series series;
        private final Deque<Append> waiting = new ArrayDeque<>();

        /** The number of threads that the last batch has woken and that have not appended again. */
        private int awaited;

        private CompletableFuture<Void> gathered = CompletableFuture.completedFuture(null);

        LogQueue(String log) {
            this.log = log;
            this.series = Objects.requireNonNullElseGet(inDoubt.remove(log), newSeries);
        }

        /** Call with the lock held, and run the result without it. */
        Runnable add(Append append) {
            waiting.add(append);
            CompletableFuture<Void> all = gathered;
            return append.blocking && awaited > 0 && --awaited == 0 ? () -> all.complete(null) : () -> {};
        }

        /**
         * Sends batches until the queue is empty. Uses a loop, since batches that fail at once would otherwise recurse
         * and overflow the stack.
         */
        private void drain() {
            for (List<Append> batch = take(); !batch.isEmpty(); batch = take()) {
                CompletableFuture<Void> done = send(batch);
                if (!done.isDone()) {
                    done.thenRun(this::drain);
                    return;
                }
            }
        }

        /**
         * Completes when the threads of a batch have appended again, or after half its round trip. Without this wait,
         * threads that append in a loop would stay split into two groups that take turns. Call this before waking the
         * threads.
         */
        private CompletableFuture<Void> gather(List<Append> batch, long tookNanos) {
            lock.lock();
            try {
                awaited = (int) batch.stream().filter(Append::blocking).count();
                if (awaited == 0 || awaited + waiting.size() == 1) {
                    return CompletableFuture.completedFuture(null);
                }
                gathered = new CompletableFuture<>();
                return gathered.completeOnTimeout(
                        null, Math.min(tookNanos / 2, GATHER_NANOS_MAX), TimeUnit.NANOSECONDS);
            } finally {
                lock.unlock();
            }
        }

        /** Removes the next batch. If there is none, removes this log's queue. */
        private List<Append> take() {
            lock.lock();
            try {
                List<Append> batch = new ArrayList<>();
                long bytes = 0;
                while (!waiting.isEmpty() && (batch.isEmpty() || joins(batch.get(0), bytes, waiting.element()))) {
                    Append next = waiting.remove();
                    queuedBytes -= next.bytes;
                    if (!next.result.isDone()) {
                        batch.add(next);
                        bytes += next.bytes;
                    }
                }
                space.signalAll();
                if (batch.isEmpty()) {
                    retire();
                }
                return batch;
            } finally {
                lock.unlock();
            }
        }

        private void retire() {
            queues.remove(log);
            if (series.isInDoubt()) {
                inDoubt.put(log, series);
            }
            if (inDoubt.size() > IN_DOUBT_MAX) {
                inDoubt.remove(inDoubt.keySet().iterator().next());
            }
        }

        /**
         * Whether {@code next} can join the batch. An append that could fail for its own reason is sent alone: one that
         * expects a position, or one that is about to time out.
         */
        private boolean joins(Append first, long bytes, Append next) {
            return first.expected == 0
                    && next.expected == 0
                    && bytes + next.bytes <= batchBytes
                    && !CallQueue.isLate(first.deadline, timeout);
        }

        private CompletableFuture<Void> send(List<Append> batch) {
            Append first = batch.get(0);
            List<Bytes> records = new ArrayList<>();
            batch.forEach(append -> records.addAll(append.records));
            // A batch must not inherit the gRPC deadline or cancellation of whichever caller sends it.
            Context previous = Context.ROOT.attach();
            try {
                long since = System.nanoTime();
                return sender.send(request(log, first.expected, records), series, first.deadline)
                        .handle((response, failure) -> {
                            CompletableFuture<Void> ready =
                                    gather(failure == null ? batch : List.of(), System.nanoTime() - since);
                            asCallback(() -> end(batch, response, Calls.cause(failure)));
                            return ready;
                        })
                        .thenCompose(ready -> ready);
            } finally {
                Context.ROOT.detach(previous);
            }
        }

        private void end(List<Append> batch, AppendResponse response, @Nullable Throwable failure) {
            if (failure == null) {
                long position = response.getPosition();
                for (Append append : batch) {
                    append.result.complete(position);
                    position += append.records.size();
                }
            } else if (batch.size() > 1
                    && failure instanceof CairnException known
                    && known.kind() == Kind.TOO_LARGE
                    && known.applied() == Applied.NO) {
                split(batch);
            } else {
                batch.forEach(append -> append.result.completeExceptionally(failure));
            }
        }

        /**
         * Puts the appends back, to be sent in smaller batches. An append that is too large by itself ends up in its
         * own batch.
         */
        private void split(List<Append> batch) {
            long bytes = batch.stream().mapToLong(Append::bytes).sum();
            lock.lock();
            try {
                batchBytes = Math.min(batchBytes, bytes / 2);
                queuedBytes += bytes;
                for (int i = batch.size() - 1; i >= 0; i--) {
                    waiting.addFirst(batch.get(i));
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
