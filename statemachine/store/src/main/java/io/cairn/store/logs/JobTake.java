package io.cairn.store.logs;

import io.cairn.store.entry.AbortException;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.Outcome;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies one {@link TakeJobs}.
 *
 * <p>Retries and new jobs take turns. After each retry, a number of new jobs go first, which doubles with the attempts of
 * the retried job. A job that fails once is therefore retried promptly even behind a long backlog, and one that always
 * fails gets a small share of the workers.
 */
final class JobTake {
    /** A take ends once its records have this size, so that they fit into one response. */
    private static final InternalLimit BYTES_MAX = new InternalLimit("bytes of a take", 1 << 20, 1);

    /** The most new jobs that go before a retry that is due, as a power of two. */
    private static final int NEW_FIRST_DOUBLINGS = 8;

    /** Leaves half of the jobs in flight to the workers that can start them at once. */
    private static final int AHEAD_IN_FLIGHT_MAX = JobQueue.IN_FLIGHT_MAX / 2;

    private final QueueRules rules;
    private final LogRows rows;
    private final TakeJobs command;
    private final JobQueue queue;
    private final long nowMillis;
    private final Set<Long> excluded;
    private final List<Outcome.Job> jobs = new ArrayList<>();
    private final List<JobQueue.Waiting> retried = new ArrayList<>();
    private CursorRow cursor;
    private long bytes;
    private long receipt;

    JobTake(QueueRules rules, TakeJobs command, CursorRow cursor, JobQueue queue) {
        this.rules = rules;
        this.rows = rules.rows();
        this.command = command;
        this.cursor = cursor;
        this.queue = queue;
        this.nowMillis = rules.advanceClock(queue);
        this.excluded = Set.copyOf(command.running());
    }

    CursorRow run() {
        reclaim();
        int room = Math.min(
                command.count(), JobQueue.IN_FLIGHT_MAX - queue.running().size());
        int roomAhead = Math.max(
                room,
                Math.min(
                        command.count() + command.ahead(),
                        AHEAD_IN_FLIGHT_MAX - queue.running().size()));
        if (!rules.versions().get().hasV21()) {
            takeDue(due(room), room);
            takeNew(room);
        } else if (!takeUnstarted(roomAhead)) {
            takeInTurns(due(room), room);
            takeAhead(room, roomAhead);
        }
        requireRoom();
        hold();
        return rules.save(queue, cursor);
    }

    /** Makes the jobs that their workers have lost, or have never received, due. */
    private void reclaim() {
        Map<JobQueue.Hold, Boolean> lost = new HashMap<>();
        List<JobQueue.Waiting> returned = new ArrayList<>();
        Map<Long, JobLoss> losses = new HashMap<>();
        queue.running().forEach((sequence, job) -> {
            if (isUnseen(job.hold())) {
                returned.add(new JobQueue.Waiting(sequence, job.attempt() - 1, job.loss(), nowMillis));
            } else if (!excluded.contains(sequence) && lost.computeIfAbsent(job.hold(), this::isLost)) {
                JobLoss loss = losses.computeIfAbsent(job.hold().receipt(), _ -> lossOf(job.hold()));
                returned.add(new JobQueue.Waiting(sequence, job.attempt(), loss, nowMillis));
            }
        });
        long failures = cursor.claim().failures();
        for (JobQueue.Waiting job : returned) {
            queue.running().remove(job.sequence());
            queue.park(rows, job);
            failures = Math.max(failures, job.attempts());
        }
        cursor = cursor.with(new CursorClaim(0, 0, failures, cursor.claim().deadLetters()));
    }

    private boolean isUnseen(JobQueue.Hold hold) {
        return command.lease() != 0 && hold.lease() == command.lease() && hold.receipt() > command.lastReceipt();
    }

    private boolean isLost(JobQueue.Hold hold) {
        return QueueRules.isLost(hold, rows.table(), rules::isAlive, nowMillis);
    }

    private JobLoss lossOf(JobQueue.Hold hold) {
        if (!rules.versions().get().hasV21()) {
            return JobLoss.NONE;
        }
        if (hold.receipt() < Sequences.origin(rows.table())) {
            return JobLoss.SHARED;
        }
        if (hold.lease() == 0 || rules.isAlive(hold.lease())) {
            return JobLoss.NONE;
        }
        return queue.running().values().stream()
                                .filter(job -> job.hold().lease() == hold.lease())
                                .limit(2)
                                .count()
                        > 1
                ? JobLoss.SHARED
                : JobLoss.ALONE;
    }

    private List<JobQueue.Waiting> due(int room) {
        return room == 0
                ? List.of()
                : queue.due(rows.table(), nowMillis, room + excluded.size()).stream()
                        .filter(job -> !excluded.contains(job.sequence()))
                        .limit(room)
                        .toList();
    }

    /** Returns whether there were such jobs. No other job goes with them, so that jobs still begin in commit order. */
    private boolean takeUnstarted(int room) {
        if (queue.nextDueMillis() == 0) {
            takeDue(due(room).stream().takeWhile(JobQueue.Waiting::isUnstarted).toList(), room);
        }
        return !retried.isEmpty();
    }

    /** A job that waits at its worker loses an attempt if that worker crashes, so only new jobs are taken ahead. */
    private void takeAhead(int room, int roomAhead) {
        if (jobs.size() == room && room < roomAhead) {
            takeNew(roomAhead);
            queue.newFirst(Math.max(0, queue.newFirst() - (jobs.size() - room)));
        }
    }

    /** Takes the retries whose turn it is, then new jobs, and fills the remaining room with retries. */
    private void takeInTurns(List<JobQueue.Waiting> due, int room) {
        int turns = 0;
        for (long place = queue.newFirst(); turns < due.size() && place < room; turns++) {
            place += 1 + newJobsAfter(due.get(turns));
        }
        takeDue(due.subList(0, turns), room);
        long owed = queue.newFirst()
                + retried.stream().mapToLong(JobTake::newJobsAfter).sum();
        int before = jobs.size();
        takeNew(room);
        owed = queue.taken() < Sequences.last(rows.table()) ? owed - (jobs.size() - before) : 0;
        takeDue(due.subList(retried.size(), due.size()), room);
        long least = retried.size() > turns || (!retried.isEmpty() && jobs.size() == before)
                ? newJobsAfter(retried.getLast())
                : 0;
        queue.newFirst(Math.clamp(owed, least, 1L << NEW_FIRST_DOUBLINGS));
    }

    private static long newJobsAfter(JobQueue.Waiting retry) {
        return 1L << Math.clamp(retry.attempts() - 1, 0, NEW_FIRST_DOUBLINGS);
    }

    private void takeDue(List<JobQueue.Waiting> due, int room) {
        int count = 0;
        for (; count < due.size() && jobs.size() < room && bytes < BYTES_MAX.get(); count++) {
            JobQueue.Waiting job = due.get(count);
            List<LogRecord> found = new ArrayList<>(1);
            if (ChunkIndex.hasRecord(rows.table(), job.sequence())) {
                reader("").readEach(List.of(job.sequence()), found::add);
            }
            found.forEach(record -> add(record, job.attempts() + 1));
            cursor = found.isEmpty() && !rules.isSkipping(cursor.id()) ? cursor.missingJob(job.sequence()) : cursor;
        }
        retried.addAll(due.subList(0, count));
        queue.unpark(rows, due.subList(0, count));
    }

    private void takeNew(int room) {
        long countMax = Math.min(room, JobQueue.OPEN_MAX - queue.running().size() - queue.waiting());
        if (jobs.size() < countMax) {
            queue.take(reader(cursor.tag())
                    .visit(
                            queue.taken(),
                            record -> jobs.size() < countMax && bytes < BYTES_MAX.get() && add(record, 1)));
        }
    }

    private LogReader reader(String tag) {
        return LogReader.of(rows.table(), cursor.id().logs(), tag, ShardIndex.NONE);
    }

    /** A redacted record is no job, but skipping it takes time too. */
    private boolean add(LogRecord record, long attempt) {
        bytes += record.bytes().remaining() + record.labels().encoded().remaining() + Long.BYTES;
        if (!record.labels().isRedacted()) {
            jobs.add(new Outcome.Job(record.sequence(), attempt));
        }
        return true;
    }

    private void requireRoom() {
        String name = "the queue " + command.cursor().name();
        if (jobs.isEmpty() && queue.running().size() >= JobQueue.IN_FLIGHT_MAX) {
            throw AbortException.rejecting(
                    name + " has " + JobQueue.IN_FLIGHT_MAX + " jobs in flight, which is the limit");
        }
        if (jobs.isEmpty() && queue.running().size() + queue.waiting() >= JobQueue.OPEN_MAX) {
            throw AbortException.rejecting(name + " has " + JobQueue.OPEN_MAX
                    + " jobs that are in flight or wait for a retry, which is the limit");
        }
    }

    private void hold() {
        receipt = jobs.isEmpty() ? 0 : Sequences.take(rows.table(), 1);
        JobQueue.Hold hold = new JobQueue.Hold(receipt, command.lease(), nowMillis + command.timeoutMillis());
        Map<Long, JobLoss> losses = new HashMap<>();
        retried.forEach(job -> losses.put(job.sequence(), job.loss()));
        for (Outcome.Job job : jobs) {
            JobLoss loss = losses.getOrDefault(job.sequence(), JobLoss.NONE);
            queue.running().put(job.sequence(), new JobQueue.Running(job.attempt(), loss, hold, false));
        }
    }

    Outcome outcome(long revision) {
        long dueMillis = queue.nextDueMillis();
        return new Outcome.Taken(
                revision,
                receipt,
                List.copyOf(jobs),
                dueMillis == Timers.NEVER ? 0 : Math.max(1, dueMillis - nowMillis));
    }
}
