package io.cairn.consensus.propose;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.propose.BatchQueue.Waiting;
import io.cairn.consensus.raft.LeaderRaftLog;
import io.cairn.consensus.raft.ProposalTarget;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.model.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Combines the queued batches of all peers into entries of the leader's Raft log. Each entry has a fixed cost on every
 * peer, so the next entry collects batches until the {@link BatchPolicy} allows it to be appended. Thread-safe. One
 * thread appends at a time, outside the lock.
 */
public final class GroupCommit implements ProposalTarget {
    private final LeaderRaftLog raftLog;
    private final Supplier<OptionalLong> clusterMillis;
    private final LongUnaryOperator delayNanos;
    private final Clock clock;
    private final Scheduler timer;
    private final Runnable pumper;
    private final BatchQueue queue;

    /** The policy for {@link #windowTerm}. A new leader's entries do not wait for those of an old term. */
    private BatchPolicy policy = BatchPolicy.ofLeader();

    private long windowTerm;
    private boolean appending;
    private long delayedUntilNanos;
    private long timerNanos;

    /**
     * @param clusterMillis the timestamp for an entry, in milliseconds since the epoch, or empty while it is not known
     * @param delayNanos maps an entry's size to how long the next entry must wait
     * @param pumper wakes a thread to call {@link #pump}, because the apply thread completes entries but must not
     *     append
     */
    public GroupCommit(
            LeaderRaftLog raftLog,
            Supplier<OptionalLong> clusterMillis,
            MemoryPlan memory,
            LongUnaryOperator delayNanos,
            Clock clock,
            Scheduler timer,
            Runnable pumper) {
        this.raftLog = raftLog;
        this.clusterMillis = clusterMillis;
        this.delayNanos = delayNanos;
        this.clock = clock;
        this.timer = timer;
        this.pumper = pumper;
        this.queue = new BatchQueue(memory.batchBytes());
        this.delayedUntilNanos = clock.nanoTime();
        this.timerNanos = delayedUntilNanos;
    }

    @Override
    public long term() {
        return raftLog.term();
    }

    @Override
    public long leader() {
        return raftLog.leader();
    }

    @Override
    public long roundTripNanos(long origin) {
        return raftLog.roundTripNanos(origin);
    }

    @Override
    public CompletableFuture<Void> append(Proposed proposed) {
        Waiting waiting = new Waiting(proposed, clock.nanoTime(), new CompletableFuture<>());
        if (offer(waiting)) {
            pump();
        } else {
            waiting.reject(RefusedException.Reason.TOO_BUSY);
        }
        return waiting.appended();
    }

    /** Returns the size of the entries that are appended and not applied yet. */
    public long bytesInFlight() {
        return policy.bytesInFlight();
    }

    private synchronized boolean offer(Waiting waiting) {
        return queue.offer(waiting);
    }

    @Override
    public void pump() {
        for (List<Waiting> next = beginAppend(); !next.isEmpty(); next = beginAppend()) {
            try {
                append(next);
            } catch (RefusedException rejected) {
                next.forEach(waiting -> waiting.reject(rejected.reason()));
            } finally {
                endAppend();
            }
        }
    }

    /**
     * Returns the batches of an entry that is due, or an empty list. A caller that gets batches must call
     * {@link #endAppend}.
     */
    private synchronized List<Waiting> beginAppend() {
        if (appending || queue.isEmpty()) {
            return List.of();
        }
        long term = raftLog.term();
        long now = clock.nanoTime();
        if (term != windowTerm) {
            windowTerm = term;
            policy = BatchPolicy.ofLeader();
        }
        queue.rejectStale(term, now);
        long wait = Math.max(remaining(now), delayedUntilNanos - now);
        if (wait > 0) {
            pumpAfter(wait, now);
            return List.of();
        }
        List<Waiting> next = queue.poll();
        appending = !next.isEmpty();
        return next;
    }

    private synchronized void endAppend() {
        appending = false;
    }

    private long remaining(long now) {
        return policy.remaining(raftLog.roundTripNanos(raftLog.leader()), queue.commands(), queue.bytes(), now);
    }

    private void pumpAfter(long wait, long now) {
        boolean timerSuffices = timerNanos - now > 0 && timerNanos - now <= wait;
        if (wait != BatchPolicy.FULL && !timerSuffices) {
            timerNanos = now + wait;
            timer.schedule(Duration.ofNanos(wait), this::wakePumper);
        }
    }

    private void append(List<Waiting> next) throws RefusedException {
        long term = next.get(0).proposed().term();
        List<Batch> batches = new ArrayList<>(next.size());
        List<byte[]> encoded = new ArrayList<>(next.size());
        for (Waiting waiting : next) {
            batches.add(waiting.batch());
            encoded.add(waiting.proposed().bytes());
        }
        long since = clock.nanoTime();
        // If the cluster's time is not known yet, reject the batches so that they are retried. The delay is short: if a
        // majority is reachable to commit the entry, ClusterClock can sample its clocks within one round trip.
        long timeMillis =
                clusterMillis.get().orElseThrow(() -> new RefusedException(RefusedException.Reason.NOT_READY));
        Entry entry = new Entry(timeMillis, batches);
        byte[] bytes = EntryCodec.encode(entry.timeMillis(), encoded);
        CrashPoint.ENTRY_MADE.reached();
        CompletableFuture<?> settled = raftLog.append(term, entry, bytes);
        CrashPoint.ENTRY_APPENDED.reached();
        int size = bytes.length;
        int commands = entry.commands();
        BatchPolicy sentIn = sent(term, next, commands, size, since);
        next.forEach(waiting -> waiting.appended().complete(null));
        settled.whenComplete((done, failure) -> completed(sentIn, commands, size, since));
    }

    private synchronized BatchPolicy sent(long term, List<Waiting> entry, int commands, int bytes, long now) {
        queue.appended(term, entry);
        delayedUntilNanos = now + delayNanos.applyAsLong(bytes);
        policy.sent(commands, bytes, now);
        return policy;
    }

    private synchronized void completed(BatchPolicy sentIn, int commands, int bytes, long sentNanos) {
        sentIn.completed(commands, bytes, sentNanos, queue.commands(), clock.nanoTime());
        wakePumper();
    }

    private synchronized void wakePumper() {
        if (!queue.isEmpty()) {
            pumper.run();
        }
    }
}
