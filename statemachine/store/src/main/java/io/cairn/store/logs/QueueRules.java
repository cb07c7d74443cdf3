package io.cairn.store.logs;

import io.cairn.store.command.Sender;
import io.cairn.store.entry.AbortException;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of work queues. The queue's cursor stays before its oldest open job, so that retention and lag
 * treat it like any other cursor. Jobs that a worker has lost return with the next {@link TakeJobs}, so no timer is needed.
 */
record QueueRules(
        LogRows rows,
        CursorRules cursors,
        Leases leases,
        long clusterMillis,
        long clockMillis,
        Supplier<Versions> versions) {
    /** Returns whether a job no longer belongs to its worker. A restore may have lost its completion, and fences it. */
    static boolean isLost(JobQueue.Hold hold, RowTable table, LongPredicate isAlive, long nowMillis) {
        return hold.deadlineMillis() <= nowMillis
                || hold.receipt() < Sequences.origin(table)
                || (hold.lease() != 0 && !isAlive.test(hold.lease()));
    }

    boolean isAlive(long lease) {
        return leases.get(lease) != null;
    }

    /** Returns the time of this entry for the queue. */
    long advanceClock(JobQueue queue) {
        return versions.get().hasV21()
                ? queue.advanceClock(clusterMillis, clockMillis == 0 ? clusterMillis : clockMillis)
                : clusterMillis;
    }

    JobTake take(TakeJobs command, Sender sender) {
        if (command.lease() != 0 && !isAlive(command.lease())) {
            throw AbortException.rejecting("the lease does not exist, so its jobs would return at once");
        }
        CursorRow cursor = cursors.queue(command, sender);
        return new JobTake(this, command, cursor, Objects.requireNonNull(JobQueue.load(rows.table(), cursor.id())));
    }

    /** Completes the jobs that are in flight, which fences their workers. A job that waits is dropped when it is due. */
    void withdraw(CursorRow before, List<Long> sequences) {
        JobQueue queue = Objects.requireNonNull(JobQueue.load(rows.table(), before.id()));
        int running = queue.running().size();
        CursorRow cursor = before;
        for (long sequence : sequences) {
            JobQueue.Running job = queue.running().remove(sequence);
            cursor = job == null ? cursor : ended(cursor, job, 0);
        }
        if (queue.running().size() < running) {
            save(queue, cursor);
        }
    }

    /** Lets a request to skip cover the open jobs too, whose removal a queue otherwise notices one at a time. */
    @Nullable
    CursorRow skipRemoved(@Nullable CursorRow cursor) {
        return cursor != null && versions.get().hasV21()
                ? sweep(cursor.id(), queue -> queue.skipRemoved(rows.table()))
                : cursor;
    }

    @Nullable
    CursorRow sweep(CursorId id, Consumer<JobQueue> before) {
        CursorRow cursor = CursorRow.load(rows.table(), id);
        JobQueue queue = JobQueue.load(rows.table(), id);
        if (cursor == null || queue == null) {
            return cursor;
        }
        advanceClock(queue);
        before.accept(queue);
        if (queue.sweep(rows)) {
            rows.timers(UserDataRows.QUEUE_SWEEP).schedule(JobQueue.name(id), 0);
        } else {
            rows.timers(UserDataRows.QUEUE_SWEEP).cancel(JobQueue.name(id));
        }
        return save(queue, cursor);
    }

    /** Returns whether a request to skip covers every job that lacks its record now. */
    boolean isSkipping(CursorId id) {
        return rows.timers(UserDataRows.QUEUE_SWEEP).dueMillis(JobQueue.name(id)) != Timers.NEVER;
    }

    CursorRow settle(SettleJobs command) {
        CursorRow cursor = CursorRow.load(rows.table(), command.cursor());
        JobQueue queue = JobQueue.load(rows.table(), command.cursor());
        if (cursor == null || queue == null) {
            throw new AbortException(Outcome.Fenced::new);
        }
        long origin = Sequences.origin(rows.table());
        long nowMillis = advanceClock(queue);
        for (SettleJobs.Settlement settlement : command.settlements()) {
            JobQueue.Running job = queue.running().remove(settlement.sequence());
            if (job == null || job.hold().receipt() != settlement.receipt() || settlement.receipt() < origin) {
                throw new AbortException(Outcome.Fenced::new);
            }
            cursor = settle(cursor, queue, settlement, job, nowMillis + settlement.millis());
        }
        return save(queue, cursor);
    }

    private CursorRow settle(
            CursorRow cursor, JobQueue queue, SettleJobs.Settlement settlement, JobQueue.Running job, long millis) {
        CursorClaim claim = cursor.claim();
        long sequence = settlement.sequence();
        return switch (settlement.verdict()) {
            case COMPLETE -> ended(cursor, job, 0);
            case DEAD_LETTER -> ended(cursor, job, 1).with(cursor.deadLetters().plus(cursors.restOfWrite(sequence)));
            case RETRY -> {
                queue.park(rows, new JobQueue.Waiting(sequence, job.attempt(), JobLoss.NONE, millis));
                yield cursor.with(
                        new CursorClaim(0, 0, Math.max(job.attempt(), claim.failures()), claim.deadLetters()));
            }
            case RELEASE -> {
                boolean isUnstarted = versions.get().hasV21() && job.attempt() == 1 && settlement.millis() == 0;
                queue.park(
                        rows,
                        isUnstarted
                                ? JobQueue.Waiting.unstarted(sequence)
                                : new JobQueue.Waiting(sequence, job.attempt() - 1, job.loss(), millis));
                yield cursor;
            }
            case EXTEND, BLOCKED -> {
                JobQueue.Hold hold =
                        new JobQueue.Hold(job.hold().receipt(), job.hold().lease(), millis);
                boolean isBlocked = settlement.verdict() == SettleJobs.Verdict.BLOCKED;
                queue.running().put(sequence, new JobQueue.Running(job.attempt(), job.loss(), hold, isBlocked));
                yield cursor;
            }
        };
    }

    /** The cursor's failures are those of the job that has failed most often, until a job with as many is done. */
    private static CursorRow ended(CursorRow cursor, JobQueue.Running job, int deadLetters) {
        CursorClaim claim = cursor.claim();
        long failures = job.attempt() >= claim.failures() ? 0 : claim.failures();
        return cursor.with(new CursorClaim(0, 0, failures, claim.deadLetters() + deadLetters));
    }

    CursorRow save(JobQueue queue, CursorRow cursor) {
        queue.save(rows);
        boolean isIdle = queue.running().isEmpty() && queue.waiting() == 0;
        return cursors.save((isIdle ? cursor.with(cursor.claim().moved(false)) : cursor).at(queue.completed()));
    }
}
