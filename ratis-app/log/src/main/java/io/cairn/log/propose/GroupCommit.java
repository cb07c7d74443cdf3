package io.cairn.log.propose;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.log.MemoryPlan;
import io.cairn.log.raft.EntryLog;
import io.cairn.log.raft.ProposalLog;
import io.cairn.log.raft.RefusedException;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Entry;
import io.cairn.statemachine.command.EntryCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Combines the queued batches of all peers into one entry in the leader's log, with one entry in flight at a time. Each
 * entry has a fixed cost on every peer, so the next one fills while the current one replicates. Thread-safe.
 */
public final class GroupCommit implements ProposalLog {
    private record PendingBatch(long term, Batch batch, byte[] bytes, CompletableFuture<Void> appended) {
        int commands() {
            return batch.commands().size();
        }

        void reject(RefusedException.Reason reason) {
            appended.completeExceptionally(new RefusedException(reason));
        }
    }

    /** The entry in flight, compared by identity. A new leader's entries do not wait for those of an old term. */
    private static final class Flight {
        final long term;

        Flight(long term) {
            this.term = term;
        }
    }

    private final EntryLog log;
    private final EntryStamps stamps;
    private final long bytesMax;
    private final LongUnaryOperator holdNanos;
    private final Clock clock;
    private final Scheduler timer;
    private final Runnable pumper;
    private final ConcurrentLinkedQueue<PendingBatch> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytesWaiting = new AtomicLong();
    private final AtomicInteger commandsWaiting = new AtomicInteger();
    private final Linger linger = new Linger();
    private final AtomicBoolean timerSet = new AtomicBoolean();
    private final AtomicReference<@Nullable Flight> flight = new AtomicReference<>();

    /** The peers whose batches were in the last entry. */
    private volatile List<Long> lastOrigins = List.of();

    /**
     * @param holdNanos maps an entry's size to how long it stays in flight after the log has completed it
     * @param pumper wakes a thread to call {@link #pump}; the apply thread completes entries but must not append
     */
    public GroupCommit(
            EntryLog log,
            EntryStamps stamps,
            MemoryPlan memory,
            LongUnaryOperator holdNanos,
            Clock clock,
            Scheduler timer,
            Runnable pumper) {
        this.log = log;
        this.stamps = stamps;
        this.bytesMax = memory.batchBytes();
        this.holdNanos = holdNanos;
        this.clock = clock;
        this.timer = timer;
        this.pumper = pumper;
    }

    @Override
    public long term() {
        return log.term();
    }

    @Override
    public long leader() {
        return log.leader();
    }

    @Override
    public CompletableFuture<Void> append(long term, Batch batch, byte[] bytes) {
        CompletableFuture<Void> appended = new CompletableFuture<>();
        PendingBatch pending = new PendingBatch(term, batch, bytes, appended);
        commandsWaiting.addAndGet(pending.commands());
        int batches = count.incrementAndGet();
        if (bytesWaiting.addAndGet(bytes.length) > bytesMax || batches > ProposalLimits.WAITING_BATCHES_MAX) {
            dequeued(pending);
            return CompletableFuture.failedFuture(new RefusedException(RefusedException.Reason.TOO_BUSY));
        }
        queue.add(pending);
        pump();
        return appended;
    }

    private void dequeued(PendingBatch pending) {
        count.decrementAndGet();
        commandsWaiting.addAndGet(-pending.commands());
        bytesWaiting.addAndGet(-pending.bytes().length);
    }

    @Override
    public void pump() {
        while (!queue.isEmpty()) {
            long term = log.term();
            Flight before = flight.get();
            Flight own = new Flight(term);
            if ((before != null && before.term >= term) || lingers() || !flight.compareAndSet(before, own)) {
                return;
            }
            List<PendingBatch> next = take(term);
            if (next.isEmpty() || !append(own, next)) {
                flight.compareAndSet(own, null);
            }
        }
    }

    /** Whether the next entry should wait for more batches; if so, {@link #pump} is called again in time. */
    private boolean lingers() {
        long left = linger.remaining(commandsWaiting.get(), bytesWaiting.get(), clock.nanoTime());
        if (left == 0 || allOriginsAreBack()) {
            return false;
        }
        if (timerSet.compareAndSet(false, true)) {
            timer.schedule(Duration.ofNanos(left), () -> {
                timerSet.set(false);
                wakePumper();
            });
        }
        return true;
    }

    /** Each peer has one batch in flight, so then there is nothing left to wait for. */
    private boolean allOriginsAreBack() {
        return queue.stream().map(pending -> pending.batch().origin()).toList().containsAll(lastOrigins);
    }

    private boolean append(Flight own, List<PendingBatch> next) {
        linger.sent(next.stream().mapToInt(PendingBatch::commands).sum(), clock.nanoTime());
        lastOrigins = next.stream().map(pending -> pending.batch().origin()).toList();
        // The next wait may end sooner than the last one would have.
        timerSet.set(false);
        try {
            List<Batch> batches = next.stream().map(PendingBatch::batch).toList();
            Entry entry = new Entry(stamps.timeMillis(batches), batches);
            byte[] bytes = EntryCodec.encode(
                    entry.timeMillis(), next.stream().map(PendingBatch::bytes).toList());
            CrashPoint.ENTRY_MADE.reached();
            CompletableFuture<?> settled = log.append(own.term, entry, bytes);
            CrashPoint.ENTRY_APPENDED.reached();
            next.forEach(w -> w.appended().complete(null));
            settled.whenComplete((done, failure) -> finishAfter(own, holdNanos.applyAsLong(bytes.length)));
            return true;
        } catch (RefusedException rejected) {
            next.forEach(w -> w.reject(rejected.reason()));
            return false;
        }
    }

    private void finishAfter(Flight own, long nanos) {
        if (nanos == 0) {
            finish(own);
        } else {
            timer.schedule(Duration.ofNanos(nanos), () -> finish(own));
        }
    }

    private void finish(Flight own) {
        if (flight.get() == own) {
            linger.responded(commandsWaiting.get(), clock.nanoTime());
        }
        if (flight.compareAndSet(own, null)) {
            wakePumper();
        }
    }

    private void wakePumper() {
        if (flight.get() == null && !queue.isEmpty()) {
            pumper.run();
        }
    }

    /**
     * Rejects batches from other terms; their proposers will learn of the new term. May run concurrently with a thread
     * from the previous term.
     */
    private List<PendingBatch> take(long term) {
        List<PendingBatch> next = new ArrayList<>();
        int bytes = 0;
        PendingBatch first;
        while ((first = queue.peek()) != null) {
            if (!next.isEmpty() && bytes + first.bytes().length > ProposalLimits.ENTRY_BYTES_GOAL) {
                break;
            }
            if (!queue.remove(first)) {
                continue; // Another thread took it; recheck the new head before removing it.
            }
            dequeued(first);
            if (first.term() != term) {
                first.reject(RefusedException.Reason.WRONG_TERM);
            } else {
                next.add(first);
                bytes += first.bytes().length;
            }
        }
        return next;
    }
}
