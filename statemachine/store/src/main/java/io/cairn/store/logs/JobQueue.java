package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a cursor that is a work queue. A record becomes a job when a worker takes it, and leaves no trace once it
 * is complete, so the state depends only on the open jobs. Those in flight are in one row, because scanning rows that
 * are deleted at this rate would be slow. An instance serves one command.
 *
 * <pre>
 * 'Q' cursor                                        id taken waiting nextDue oldestWaiting count job* (clock offset newFirst (sweepDue sweepSequence)?)?
 * 'J' id:fixed64 'd' due:fixed64 sequence:fixed64   attempts:varint loss:byte?
 * 'J' id:fixed64 's' sequence:fixed64               (empty)
 * job = sequenceDelta:varint attempt:varint flags:byte (receipt:varint lease:fixed64 deadline:varint)?
 * flags = (the hold differs from that of the previous job) | blocked &lt;&lt; 1 | loss &lt;&lt; 2 | skipped &lt;&lt; 4
 * </pre>
 */
final class JobQueue {
    /** The maximum number of jobs in flight, which each command of the queue reads and writes. */
    static final int IN_FLIGHT_MAX = 4096;

    /** The maximum number of jobs that are in flight or wait for another attempt. */
    static final int OPEN_MAX = 100_000;

    /** Each step of a search passes at least one job and one chunk. */
    private static final int SEARCH_STEPS_MAX = 256;

    private static final long WAITING_JOB_BYTES = 80;
    private static final long NONE = Long.MAX_VALUE;
    private static final int HAS_HOLD = 1;
    private static final int BLOCKED = 2;
    private static final int LOSS_SHIFT = 2;
    private static final int SKIPPED = 16;
    private static final List<JobLoss> LOSSES = List.of(JobLoss.values());
    private static final Bytes BY_DUE = Bytes.utf8("d");
    private static final Bytes BY_SEQUENCE = Bytes.utf8("s");

    /**
     * A worker's right to complete a job.
     *
     * @param receipt the sequence number at which the job was taken
     * @param lease the worker's lease, or 0
     */
    record Hold(long receipt, long lease, long deadlineMillis) {}

    /** @param isBlocked whether the worker has the job's result, and cannot commit it */
    record Running(long attempt, JobLoss loss, Hold hold, boolean isBlocked) {}

    /** @param attempts the number of attempts that have failed */
    record Waiting(long sequence, long attempts, JobLoss loss, long dueMillis) {
        /** Returns a job that its worker has given back at once, without a failed attempt. It keeps its place before all others. */
        static Waiting unstarted(long sequence) {
            return new Waiting(sequence, 0, JobLoss.NONE, 0);
        }

        boolean isUnstarted() {
            return dueMillis == 0;
        }
    }

    private final CursorId cursor;

    /** The sequence number at which the queue was created or reset, so that the rows of its former jobs can be discarded. */
    private final long id;

    private final NavigableMap<Long, Running> running = new TreeMap<>();
    private long taken;
    private long waiting;
    private long nextDueMillis = NONE;
    private long oldestWaiting = NONE;

    /** Null before the first command at cluster version 10. */
    private @Nullable QueueClock clock;

    private long newFirst;

    /** The jobs in flight whose records were removed before a request to skip. They get no further attempt. */
    private final Set<Long> skipped = new HashSet<>();

    /** The waiting job from which {@link #sweep} continues. */
    private @Nullable Waiting sweepFrom;

    JobQueue(CursorId cursor, long id, long taken) {
        this.cursor = cursor;
        this.id = id;
        this.taken = taken;
    }

    static boolean exists(RowTable table, CursorId cursor) {
        return table.row(key(cursor)) != null;
    }

    /** Returns {@link #taken()} without reading the jobs, or empty if the cursor is not a queue. */
    static OptionalLong taken(RowTable table, CursorId cursor) {
        byte[] row = table.row(key(cursor));
        return row == null
                ? OptionalLong.empty()
                : OptionalLong.of(ByteReader.parseRow(row, in -> {
                    in.readVarint();
                    return in.readVarint();
                }));
    }

    static @Nullable JobQueue load(RowTable table, CursorId cursor) {
        byte[] row = table.row(key(cursor));
        return row == null ? null : ByteReader.parseRow(row, in -> read(cursor, in));
    }

    private static JobQueue read(CursorId cursor, ByteReader in) {
        JobQueue queue = new JobQueue(cursor, in.readVarint(), in.readVarint());
        queue.waiting = in.readVarint();
        queue.nextDueMillis = in.readVarint();
        queue.oldestWaiting = in.readVarint();
        long sequence = 0;
        Hold hold = new Hold(0, 0, 0);
        for (int left = in.readCount(); left > 0; left--) {
            sequence += in.readVarint();
            long attempt = in.readVarint();
            int flags = in.readByte();
            hold = (flags & HAS_HOLD) == 0 ? hold : new Hold(in.readVarint(), in.readFixed64(), in.readVarint());
            queue.running.put(
                    sequence,
                    new Running(attempt, LOSSES.get((flags & ~SKIPPED) >> LOSS_SHIFT), hold, (flags & BLOCKED) != 0));
            if ((flags & SKIPPED) != 0) {
                queue.skipped.add(sequence);
            }
        }
        if (in.remaining() > 0) {
            queue.clock = new QueueClock(in.readVarint(), in.readVarint());
            queue.newFirst = in.readVarint();
        }
        if (in.remaining() > 0) {
            long dueMillis = in.readVarint();
            queue.sweepFrom = new Waiting(in.readVarint(), 0, JobLoss.NONE, dueMillis);
        }
        return queue;
    }

    void save(LogRows rows) {
        ByteWriter out = new ByteWriter().writeVarint(id).writeVarint(taken).writeVarint(waiting);
        out.writeVarint(nextDueMillis).writeVarint(oldestWaiting).writeVarint(running.size());
        long sequence = 0;
        Hold previous = null;
        for (Map.Entry<Long, Running> job : running.entrySet()) {
            Hold hold = job.getValue().hold();
            out.writeVarint(job.getKey() - sequence)
                    .writeVarint(job.getValue().attempt())
                    .writeByte((hold.equals(previous) ? 0 : HAS_HOLD)
                            | (job.getValue().isBlocked() ? BLOCKED : 0)
                            | (skipped.contains(job.getKey()) ? SKIPPED : 0)
                            | job.getValue().loss().ordinal() << LOSS_SHIFT);
            if (!hold.equals(previous)) {
                out.writeVarint(hold.receipt()).writeFixed64(hold.lease()).writeVarint(hold.deadlineMillis());
            }
            sequence = job.getKey();
            previous = hold;
        }
        if (clock != null) {
            out.writeVarint(clock.millis()).writeVarint(clock.offsetMillis()).writeVarint(newFirst);
        }
        if (sweepFrom != null) {
            out.writeVarint(sweepFrom.dueMillis()).writeVarint(sweepFrom.sequence());
        }
        rows.put(key(cursor), out.toArray());
    }

    void delete(LogRows rows) {
        rows.delete(key(cursor));
        if (waiting > 0) {
            rows.table().discard(KeyRange.prefix(UserDataRows.WAITING_JOB.key(UserDataRows.sortable(id))));
        }
    }

    /** Returns how a queue's row counts against the quota. It accounts for the rows of the waiting jobs. */
    static UserDataUsage usage(byte[] row) {
        long waiting = ByteReader.parseRow(row, in -> {
            in.readVarint();
            in.readVarint();
            return in.readVarint();
        });
        return new UserDataUsage(0, 0, waiting * WAITING_JOB_BYTES, 0, 0, 0);
    }

    /** Returns the jobs in flight by their sequence numbers, which the caller may change. */
    NavigableMap<Long, Running> running() {
        return running;
    }

    /** Returns the sequence number up to which all records have become jobs. */
    long taken() {
        return taken;
    }

    void take(long through) {
        taken = through;
    }

    @Nullable
    QueueClock clock() {
        return clock;
    }

    /**
     * Advances the queue's clock to an entry, and returns its time.
     *
     * @param clusterMillis the time at which a new clock starts, because earlier deadlines refer to it
     */
    long advanceClock(long clusterMillis, long clockMillis) {
        clock = (clock == null ? new QueueClock(clusterMillis, 0) : clock).advancedTo(clockMillis);
        return clock.millis();
    }

    /** Returns the number of new jobs that go before the next retry. */
    long newFirst() {
        return newFirst;
    }

    void newFirst(long jobs) {
        newFirst = jobs;
    }

    long waiting() {
        return waiting;
    }

    /** Returns the sequence number up to which all jobs are complete. */
    long completed() {
        return Math.min(taken, Math.min(oldestWaiting, running.isEmpty() ? NONE : running.firstKey()) - 1);
    }

    /** Returns when the next waiting job is due, or {@link Timers#NEVER}. */
    long nextDueMillis() {
        return nextDueMillis;
    }

    /** Begins to drop the jobs whose records are removed. Call {@link #sweep} until it has no more to do. */
    void skipRemoved(RowTable table) {
        running.keySet().stream()
                .filter(sequence -> !ChunkIndex.hasRecord(table, sequence))
                .forEach(skipped::add);
        sweepFrom = waiting == 0 ? null : new Waiting(0, 0, JobLoss.NONE, nextDueMillis);
    }

    /** Returns whether a log's records up to a sequence number include a waiting job, or if that takes too long to tell. */
    boolean mayHaveWaitingJobIn(RowTable table, String log, long through) {
        LogReader records = LogReader.of(table, LogSelector.log(log), "", ShardIndex.NONE);
        long job = firstWaiting(table, 0);
        for (int step = 0; job <= through && step < SEARCH_STEPS_MAX; step++) {
            long record = records.skip(job - 1) + 1;
            if (record == job) {
                return true;
            }
            job = firstWaiting(table, record);
        }
        return job <= through;
    }

    private long firstWaiting(RowTable table, long from) {

        return table.first(new KeyRange(sequenceKey(Math.max(from, oldestWaiting)), sequenceKey(NONE)), 1).stream()
                .mapToLong(row -> LogRows.suffix(row.getKey()))
                .findFirst()
                .orElse(NONE);
    }

    /** Examines the next waiting jobs, and returns whether there are more. */
    boolean sweep(LogRows rows) {
        int limit = InternalLimit.STEP_ROWS.get();
        List<Waiting> next = sweepFrom == null
                ? List.of()
                : byDue(rows.table(), dueKey(sweepFrom.dueMillis(), sweepFrom.sequence()), NONE, limit + 1);
        sweepFrom = next.size() > limit ? next.getLast() : null;
        unpark(
                rows,
                next.stream()
                        .limit(limit)
                        .filter(job -> !ChunkIndex.hasRecord(rows.table(), job.sequence()))
                        .toList());
        return sweepFrom != null;
    }

    void park(LogRows rows, Waiting job) {
        if (skipped.remove(job.sequence())) {
            return;
        }
        if (sweepFrom != null && !ChunkIndex.hasRecord(rows.table(), job.sequence())) {
            // The request to skip is older than this removal, and must not drop the job.
            rows.timers(UserDataRows.QUEUE_SWEEP).cancel(name(cursor));
        }
        ByteWriter row = new ByteWriter(Long.BYTES).writeVarint(job.attempts());
        rows.put(
                dueKey(job.dueMillis(), job.sequence()),
                (job.loss() == JobLoss.NONE ? row : row.writeByte(job.loss().ordinal())).toArray());
        rows.put(sequenceKey(job.sequence()), new byte[0]);
        waiting++;
        nextDueMillis = Math.min(nextDueMillis, job.dueMillis());
        oldestWaiting = Math.min(oldestWaiting, job.sequence());
    }

    /** Returns the first waiting jobs that are due. */
    List<Waiting> due(RowTable table, long nowMillis, int limit) {
        return nextDueMillis > nowMillis ? List.of() : byDue(table, nowMillis + 1, limit);
    }

    /** Scans begin at the first job, after the rows that were deleted. */
    private List<Waiting> byDue(RowTable table, long beforeMillis, int limit) {
        return byDue(table, dueKey(nextDueMillis, 0), beforeMillis, limit);
    }

    private List<Waiting> byDue(RowTable table, Bytes from, long beforeMillis, int limit) {
        return table.first(new KeyRange(from, dueKey(beforeMillis, 0)), limit).stream()
                .map(row -> ByteReader.parseRow(
                        row.getValue(),
                        in -> new Waiting(
                                LogRows.suffix(row.getKey()),
                                in.readVarint(),
                                LOSSES.get(in.remaining() > 0 ? in.readByte() : 0),
                                row.getKey()
                                        .asReadOnlyBuffer()
                                        .getLong(row.getKey().length() - 2 * Long.BYTES))))
                .toList();
    }

    void unpark(LogRows rows, List<Waiting> jobs) {
        if (jobs.isEmpty()) {
            return;
        }
        for (Waiting job : jobs) {
            rows.delete(dueKey(job.dueMillis(), job.sequence()));
            rows.delete(sequenceKey(job.sequence()));
        }
        waiting -= jobs.size();
        nextDueMillis =
                waiting == 0 ? NONE : byDue(rows.table(), NONE, 1).get(0).dueMillis();
        oldestWaiting = waiting == 0
                ? NONE
                : LogRows.suffix(rows.table()
                        .first(new KeyRange(sequenceKey(oldestWaiting), sequenceKey(NONE)), 1)
                        .get(0)
                        .getKey());
    }

    private Bytes dueKey(long dueMillis, long sequence) {
        return UserDataRows.WAITING_JOB.key(
                UserDataRows.sortable(id), BY_DUE, UserDataRows.sortable(dueMillis), UserDataRows.sortable(sequence));
    }

    private Bytes sequenceKey(long sequence) {
        return UserDataRows.WAITING_JOB.key(UserDataRows.sortable(id), BY_SEQUENCE, UserDataRows.sortable(sequence));
    }

    private static Bytes key(CursorId cursor) {
        return UserDataRows.QUEUE.key(name(cursor));
    }

    /** Returns the ID of the timer that continues the {@link #sweep}. */
    static Bytes name(CursorId cursor) {
        return Bytes.unsafeWrap(cursor.with(Shard.ALL).write(new ByteWriter()).toArray());
    }
}
