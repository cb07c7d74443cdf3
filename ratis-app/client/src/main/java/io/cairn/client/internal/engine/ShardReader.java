package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.JobSettlement;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.client.internal.Wire;
import io.cairn.common.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Offers the records of one shard in order. After anything unusual, it commits what it can, acquires the shard again, and
 * continues from the stored position. Each attempt therefore gets what the cluster stores then. It never acquires the
 * shard while it has commits, because their epoch is what fences them after a redaction, a reset or a restore.
 */
final class ShardReader implements Committer.Target {
    private enum Phase implements State<Phase> {
        IDLE,
        ACQUIRING,
        READING,
        /** It stores a failed attempt. */
        COUNTING,
        RELEASING;

        @Override
        public boolean leadsTo(Phase next) {
            return switch (this) {
                case IDLE -> next != READING;
                case ACQUIRING -> next == READING || next == IDLE;
                case READING, COUNTING, RELEASING -> next == IDLE;
            };
        }
    }

    private final Context context;
    private final EventLoop loop;
    private final ShardSource source;
    private final Lease lease;
    private final Shard shard;
    private final CursorName name;
    private final Committer committer;
    private final Outage outage;
    private Phase phase = Phase.IDLE;
    private boolean isWanted;
    private boolean isQueued;

    /** The lease with which the shard was acquired, or 0 once it is released. */
    private long holder;

    private long epoch;

    /** The failed attempts of the next record. */
    private long failures;

    /** Whether a failed attempt is to be stored, once the records before it are committed. */
    private boolean owesFailure;

    private long resumeAt;

    /** The last record of a batch that has failed. */
    private long singlesThrough;

    private @Nullable RecordBuffer records;
    private @Nullable ShardTask running;

    ShardReader(Context context, ShardSource source, Lease lease, Shard shard) {
        this.context = context;
        this.loop = context.loop();
        this.source = source;
        this.lease = lease;
        this.shard = shard;
        this.name = context.cursor().toBuilder().setShard(Wire.shard(shard)).build();
        this.committer = new Committer(context, Committer.Order.CUMULATIVE, this);
        this.outage = new Outage(context);
    }

    void advance(boolean isAssigned, boolean stops) {
        isWanted = isAssigned && !isHung();
        if (!isWanted || holder != lease.id()) {
            stopReading();
        }
        if (phase == Phase.READING) {
            offerNext();
        } else if (phase == Phase.IDLE && committer.isEmpty()) {
            if (owesFailure) {
                countFailure();
            } else if (isWanted && running == null && loop.isDue(resumeAt) && !outage.isDelaying()) {
                acquire();
            }
        }
        if (phase != Phase.COUNTING) {
            committer.advance(stops);
        }
        if (running != null) {
            running.checkEarlier();
        }
    }

    /** Reacts to the stored state, which may be older than the last acquisition. */
    void observe(CursorShard stored) {
        holder = stored.getHolder() == lease.id() ? lease.id() : holder;
        if (stored.getChecked() > epoch || (stored.getChecked() == epoch && stored.getRedacted() != 0)) {
            resumeAt = 0;
            stopReading();
        }
    }

    private CompletableFuture<CursorResponse> claim(ClaimCursorRequest.Builder step) {
        return context.cluster().claim(step.setCursor(name).build());
    }

    private void acquire() {
        phase = phase.to(Phase.ACQUIRING);
        long held = lease.id();
        loop.await(
                claim(ClaimCursorRequest.newBuilder().setAcquire(held)),
                acquired -> {
                    if (acquired.getEpoch() == 0) {
                        holder = 0;
                        idle();
                        source.refused(shard);
                    } else {
                        holder = held;
                        epoch = acquired.getEpoch();
                        loop.await(
                                context.cluster().describe(name), stored -> read(acquired, stored), this::notAcquired);
                    }
                },
                this::notAcquired);
    }

    private void notAcquired(CairnException failure) {
        context.recover(name, failure, outage, this::idle);
    }

    private void read(CursorResponse acquired, DescribeCursorResponse stored) {
        phase = phase.to(Phase.READING);
        failures = stored.getShardsCount() == shard.count()
                ? stored.getShards(shard.index()).getFailures()
                : 0;
        records = new RecordBuffer(context.cluster().follow(name, acquired, loop::wake), name.getLog(), loop);
    }

    private void idle() {
        phase = phase.to(Phase.IDLE);
    }

    private void stopReading() {
        if (records != null) {
            records.close();
            records = null;
            idle();
            loop.wake();
        }
        committer.flush();
    }

    /** Queues the shard for a turn if it has a record, and otherwise commits unless more records are on their way. */
    private void offerNext() {
        RecordBuffer buffer = records;
        try {
            if (buffer == null) {
                committer.flush();
            } else if (buffer.hasNext()) {
                queue();
            } else if (running == null && buffer.isCaughtUp()) {
                committer.flush();
                if (committer.isEmpty()) {
                    recovered();
                }
            }
        } catch (CairnException failure) {
            stopReading();
            // Acquiring the shard shows whether a removal or a new epoch has a lasting effect.
            if (failure.kind() != Kind.FENCED
                    && !(Failure.isGap(failure) && context.settings().skipsRemoved())) {
                outage.failed(failure);
            }
        }
    }

    private void queue() {
        if (!isQueued && running == null) {
            isQueued = true;
            source.ready(this);
        }
    }

    private void recovered() {
        outage.ended();
        context.problems().solved(this);
    }

    /** Uses the shard's turn. */
    @Nullable
    Task next() {
        isQueued = false;
        RecordBuffer buffer = records;
        if (buffer == null
                || buffer.isEmpty()
                || !committer.hasRoom()
                || !lease.isAlive()
                || !source.isCurrent(buffer.readAt())) {
            return null;
        }
        boolean isSingle = failures > 0 || buffer.nextSequence() <= singlesThrough;
        running = new ShardTask(buffer.take(isSingle ? 1 : context.settings().batchSize()), failures + 1);
        failures = 0;
        return running;
    }

    /** If this fails, the record merely gets one more attempt. */
    private void countFailure() {
        phase = phase.to(Phase.COUNTING);
        owesFailure = false;
        loop.await(claim(ClaimCursorRequest.newBuilder().setFail(epoch)), _ -> idle(), _ -> idle());
    }

    void request() {
        if (running == null) {
            loop.await(claim(ClaimCursorRequest.newBuilder().setRequest(lease.id())), _ -> {}, _ -> {});
        }
    }

    /** Releasing a shard does not fence its commits, so a hung call and kept results can still commit until another instance acquires it. */
    void releaseIfUnwanted() {
        if (!isWanted && isQuiet() && holder == lease.id() && lease.isAlive()) {
            phase = phase.to(Phase.RELEASING);
            loop.await(claim(ClaimCursorRequest.newBuilder().setRelease(holder)), _ -> idle(), _ -> idle());
            holder = 0;
        }
    }

    /** Returns whether the shard can be handed over. */
    boolean isQuiet() {
        return phase == Phase.IDLE
                && (running == null || isHung())
                && (committer.isBlocked() || (committer.isEmpty() && !owesFailure));
    }

    /** Returns true if nothing is left to do for the shard, and then withdraws its problems. */
    boolean retire() {
        boolean isDone = !isWanted
                && isQuiet()
                && running == null
                && committer.isEmpty()
                && (holder == 0 || holder != lease.id());
        if (isDone) {
            context.problems().forget(outage);
            context.problems().forget(this);
        }
        return isDone;
    }

    boolean isHung() {
        return running != null && running.phase() == Task.Phase.HUNG;
    }

    boolean isActive() {
        return isWanted && holder == lease.id();
    }

    void close() {
        stopReading();
        if (running != null) {
            running.cancel(null);
        }
    }

    /** A commit in doubt is rejected if it has taken effect. Only its epoch can have moved the cursor to its position. */
    @Override
    public CompletableFuture<?> send(Commit commit) {
        Ending last = commit.endings.getLast();
        MoveCursorRequest move = MoveCursorRequest.newBuilder()
                .setCursor(name)
                .setEpoch(epoch)
                .setAfter(last.task().sequence())
                .setDeadLetter(last.isDeadLetter())
                .build();
        TxnRequest request = commit.request(RequestOp.newBuilder().setRequestMoveCursor(move));
        if (!commit.isInDoubt()) {
            return context.cluster().commit(request);
        }
        return context.cluster()
                .describe(name)
                .thenCompose(stored -> stored.getShardsList().stream()
                                .anyMatch(each ->
                                        each.getChecked() == move.getEpoch() && each.getAfter() == move.getAfter())
                        ? CompletableFuture.completedFuture(true)
                        : context.cluster().commit(request).thenApply(_ -> true));
    }

    @Override
    public void committed(Ending ending) {
        outage.ended();
        context.attempts().committed(ending);
    }

    @Override
    public void rejected(Ending ending, CairnException reason) {
        discard(reason);
        context.attempts().rejected(ending, reason);
    }

    @Override
    public void lost(Ending ending, CairnException reason) {
        discard(reason);
        outage.failed(reason);
    }

    /** Forgets everything after the stored position. */
    private void discard(CairnException reason) {
        stopReading();
        owesFailure = false;
        resumeAt = 0;
        if (running != null) {
            running.cancel(reason);
        }
    }

    private final class ShardTask extends Task {
        /** Completes when the handler may call the cluster. Once it has failed, the outcome of the handler does not count. */
        private @Nullable CompletableFuture<Void> earlier;

        ShardTask(List<LogRecord> records, long attempt) {
            super(records, attempt);
        }

        @Override
        Object owner() {
            return ShardReader.this;
        }

        @Override
        boolean explainsRejections() {
            return true;
        }

        @Override
        boolean isCancelled() {
            return earlier != null && earlier.isCompletedExceptionally();
        }

        void cancel(@Nullable CairnException reason) {
            earlier = earlier == null || earlier.isDone() ? new CompletableFuture<>() : earlier;
            earlier.completeExceptionally(new CairnException(
                    Kind.CANCELLED,
                    Applied.NO,
                    "the commit of an earlier record has failed, so this record will be delivered again",
                    reason));
        }

        @Override
        @Nullable
        CompletableFuture<Void> storeEarlier(Predicate<String> logs) {
            if (earlier == null && committer.appendsTo(logs)) {
                earlier = new CompletableFuture<>();
                committer.flush();
                loop.wake();
            }
            return earlier;
        }

        void checkEarlier() {
            if (earlier != null && !earlier.isDone()) {
                if (!committer.appendsTo(_ -> true)) {
                    earlier.complete(null);
                } else if (committer.isBlocked()) {
                    cancel(null);
                }
            }
        }

        @Override
        void offer() {
            enter(Task.Phase.HUNG);
            owesFailure = !isCancelled();
            stopReading();
        }

        @Override
        void end(Ending ending) {
            boolean isCounted = phase() == Task.Phase.HUNG;
            enter(Task.Phase.ENDED);
            if (equals(running)) {
                running = null;
                if (earlier != null) {
                    earlier.complete(null);
                }
            }
            if (ending.isFinal()) {
                commit(ending);
                return;
            }
            stopReading();
            if (ending.verdict() == JobSettlement.Verdict.RETRY) {
                owesFailure |= !isCounted;
                resumeAt = loop.after(ending.delay());
                outage.ended();
            } else if (ending.cause() != null) {
                outage.failed(ending.cause());
            } else if (!isCancelled()) {
                singlesThrough = Math.max(singlesThrough, sequence());
            }
            loop.wake();
        }

        /** A retry is not gathered, because it is likely to be rejected again. */
        private void commit(Ending ending) {
            owesFailure = false;
            if (attempt == 1 && !ending.isDeadLetter() && Commit.canShare(ending.operations())) {
                committer.gather(ending);
            } else {
                committer.addAlone(ending);
            }
            offerNext();
        }
    }
}
