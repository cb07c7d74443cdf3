package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.DeadLetterRanges;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.Labels;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import io.cairn.store.model.Retention;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The logs and cursors of a {@code View}, usable until the view is closed. Thread-safe. */
public final class LogView {
    /** How the rows of logs count against the quota. */
    public static final Map<UserDataRows, RowUsage> USAGE = Map.of(
            UserDataRows.LOG_HEAD,
            (key, row) -> LogHead.usage(row),
            UserDataRows.QUEUE,
            (key, row) -> JobQueue.usage(row),
            UserDataRows.DELAYED_APPEND,
            DelayedAppends::usage);

    private final Supplier<RowTable> table;

    private final ShardIndex shardIndex;

    public LogView(Supplier<RowTable> table) {
        this(table, ShardIndex.NONE);
    }

    public LogView(Supplier<RowTable> table, ShardIndex shardIndex) {
        this.table = table;
        this.shardIndex = shardIndex;
    }

    /**
     * A record of a log.
     *
     * @param sequence the record's number in the commit order of all logs; see {@link Sequences}
     * @param timeMillis the time of the entry that appended the record, in milliseconds since the epoch
     * @param bytes the value, as a slice of its chunk's array. It must not be changed.
     */
    public record LogRecord(
            String log, long position, long sequence, long timeMillis, ByteBuffer bytes, Labels labels) {
        /** Returns a copy of the value. */
        public Bytes value() {
            return Bytes.unsafeWrap(
                    Arrays.copyOfRange(bytes.array(), bytes.arrayOffset(), bytes.arrayOffset() + bytes.remaining()));
        }
    }

    /**
     * The state of a named cursor, or of one of its shards.
     * @param tag the tag of the records that the cursor consumes, or empty for all
     *
     * @param after the sequence number of the last consumed record
     * @param epoch the sequence number at which the cursor was last acquired or reset
     * @param gap the reason why the cursor cannot continue without missing records, or null if it can continue
     * @param holdsRetention whether this cursor delays the trimming of a log whose retention is set to wait for cursors
     * @param redacted the sequence number of the first record that was redacted since a consumer acquired the cursor, or 0
     */
    public record Cursor(
            CursorId id,
            String tag,
            long after,
            long epoch,
            @Nullable LogGap gap,
            boolean holdsRetention,
            CursorClaim claim,
            DeadLetterRanges deadLetters,
            long redacted) {
        private static Cursor of(CursorRow row) {
            return new Cursor(
                    row.id(),
                    row.tag(),
                    row.after(),
                    row.epoch(),
                    row.gap(),
                    row.owner().holdsRetention(),
                    row.claim(),
                    row.deadLetters(),
                    row.firstRedacted() == CursorRow.NONE_REDACTED ? 0 : row.redacted());
        }
    }

    /** An append that waits for its time, which is in milliseconds since the epoch. */
    public record Delayed(String log, long id, long dueMillis, Records records) {}

    /**
     * The jobs of a work queue.
     *
     * @param taken the sequence number up to which all records have become jobs
     * @param lost the number of jobs in flight whose worker has died or has let their deadline pass
     * @param overdue the number of those whose worker is alive
     * @param blocked the number of other jobs in flight whose result cannot be committed
     * @param waiting the number of jobs that wait for another attempt
     * @param nextDue a value that changes when the first of those is taken
     * @param hasReturned whether a take may return one of those, or a lost job
     */
    public record Queue(
            long taken,
            int inFlight,
            int lost,
            int overdue,
            int blocked,
            long waiting,
            long nextDue,
            boolean hasReturned) {}

    /**
     * Returns the jobs of a cursor, or null if it is not a work queue.
     *
     * @param clusterMillis the time of the last entry
     * @param clockMillis the current time of this peer, or 0 to assume that no time has passed
     */
    public @Nullable Queue queue(CursorId cursor, long clusterMillis, long clockMillis, LongPredicate isAlive) {
        RowTable rows = table.get();
        JobQueue queue = JobQueue.load(rows, cursor);
        if (queue == null) {
            return null;
        }
        QueueClock clock = queue.clock();
        long nowMillis = clock == null
                ? Math.max(clusterMillis, clockMillis)
                : clock.advancedTo(clockMillis).millis();
        Map<JobQueue.Hold, Boolean> isLost = new HashMap<>();
        List<JobQueue.Running> lost = queue.running().values().stream()
                .filter(job ->
                        isLost.computeIfAbsent(job.hold(), hold -> QueueRules.isLost(hold, rows, isAlive, nowMillis)))
                .toList();
        boolean standsStill =
                clock != null && clockMillis != 0 && clock.isAheadOf(clockMillis) && queue.completed() < queue.taken();
        return new Queue(
                queue.taken(),
                queue.running().size(),
                lost.size(),
                (int) lost.stream()
                        .filter(job -> job.hold().lease() != 0
                                && isAlive.test(job.hold().lease()))
                        .count(),
                (int) queue.running().values().stream()
                        .filter(job -> job.isBlocked() && !isLost.getOrDefault(job.hold(), false))
                        .count(),
                queue.waiting(),
                queue.nextDueMillis(),
                standsStill || queue.nextDueMillis() <= nowMillis || !lost.isEmpty());
    }

    /** Returns whether a cursor is a work queue. Costs one lookup. */
    public boolean isQueue(CursorId cursor) {
        return JobQueue.exists(table.get(), cursor);
    }

    /** Returns how the previous attempts of a queue's jobs in flight were lost, by their sequence numbers. */
    public Map<Long, JobLoss> losses(CursorId cursor) {
        JobQueue queue = JobQueue.load(table.get(), cursor);
        Map<Long, JobLoss> losses = new HashMap<>();
        if (queue != null) {
            queue.running().forEach((sequence, job) -> losses.put(sequence, job.loss()));
        }
        return losses;
    }

    /**
     * Returns the bookmark from which the consumer of a cursor on a tag continues. It accepts the removal of records without
     * the tag, which only the cursor can tell apart.
     *
     * @throws GapException if a record with the tag was removed after the bookmark
     */
    public Bookmark pastOtherRemovals(CursorId cursor, long epoch, Bookmark from) {
        CursorRow row = CursorRow.load(table.get(), cursor);
        if (row == null || row.epoch() != epoch || row.tag().isEmpty()) {
            return from;
        }
        if (row.missed() != null && row.missed().stops(cursor.logs(), from.after())) {
            throw new GapException(row.missed().gap());
        }
        return new Bookmark(from.after(), lastSequence());
    }

    /** Visits the delayed appends of these logs that follow the given one, by log and ID, until the visitor returns false. */
    public void delayed(LogSelector logs, String afterLog, long afterId, Predicate<Delayed> visitor) {
        DelayedAppends.visit(table.get(), logs, afterLog, afterId, visitor);
    }

    /** Returns the number of delayed appends. Costs one lookup. */
    public long delayedCount() {
        return DelayedAppends.count(table.get());
    }

    /** Returns a log's positions, size and retention. Costs a few lookups. */
    public LogInfo info(String name) {
        return PrefixRetention.resolve(table.get(), LogHead.load(table.get(), name))
                .info();
    }

    /**
     * Returns the ID of a log, or 0 if the log does not exist. A log that is deleted and created again gets a higher
     * ID. Costs one lookup.
     */
    public long id(String name) {
        return LogHead.load(table.get(), name).id();
    }

    /**
     * Returns the sequence number of the last deletion that may have removed a log with this name, or 0 if there was
     * none. Costs a scan.
     */
    public long lastDeletion(String name) {
        return Removals.lastDeletion(table.get(), name);
    }

    /** Returns the last allocated sequence number. Costs one lookup. */
    public long lastSequence() {
        return Sequences.last(table.get());
    }

    /** Returns a number that changes with each redaction, from cluster version 10 on. Costs one lookup. */
    public long redactions() {
        return Sequences.redactions(table.get());
    }

    /** Visits the logs whose names are in the range, in order, until the visitor returns false. */
    public void list(KeyRange names, Predicate<LogInfo> visitor) {
        table.get()
                .scan(
                        UserDataRows.LOG_HEAD.range(names),
                        (key, row) -> visitor.test(PrefixRetention.resolve(
                                        table.get(),
                                        LogHead.decode(UserDataRows.name(key).text(), row))
                                .info()));
    }

    /** Visits the prefixes that have a retention, in order. Their number is bounded. */
    public void retentions(BiConsumer<String, Retention> visitor) {
        PrefixRetention.visit(table.get(), visitor);
    }

    /** Returns whether index rows of removed records, which can hold small records, or forgotten results have yet to be deleted. */
    public boolean isSweeping() {
        return Timers.nextDue(table.get(), UserDataRows.LOG_SWEEP) != Timers.NEVER
                || Timers.nextDue(table.get(), UserDataRows.RESULT_SWEEP) != Timers.NEVER;
    }

    /** Returns all cursors, including those that are only reserved. Their number is bounded. */
    public List<Cursor> cursors() {
        return CursorRow.all(table.get()).stream().map(Cursor::of).toList();
    }

    /** Returns the shards of a cursor in order, or an empty list if it does not exist. */
    public List<Cursor> shards(CursorId cursor) {
        return CursorRow.shards(table.get(), cursor).stream()
                .filter(row -> !row.owner().isReservation())
                .map(Cursor::of)
                .toList();
    }

    /**
     * Returns whether the cursor exists, and has been neither acquired nor reset since it got this epoch. Costs one
     * lookup.
     */
    public boolean hasEpoch(CursorId cursor, long epoch) {
        CursorRow row = CursorRow.load(table.get(), cursor);
        return row != null && row.epoch() == epoch;
    }

    /** Returns a reader of these logs. It is not thread-safe. */
    public LogReader reader(LogSelector logs) {
        return reader(logs, "");
    }

    /** Like {@link #reader(LogSelector)}, for the records with a tag unless it is empty. */
    public LogReader reader(LogSelector logs, String tag) {
        return LogReader.of(table.get(), logs, tag, shardIndex);
    }

    /**
     * Returns the records and timers that are overdue at the given time, and that a restore therefore pauses. Reads the
     * head of each log, and a few chunks if its records expire.
     */
    public Overdue overdue(long nowMillis) {
        return Overdue.at(table.get(), nowMillis, Long.MAX_VALUE);
    }

    /** Returns whether retention and timers are paused after a restore. Costs one lookup. */
    public RestorePause hold() {
        return RestorePause.of(table.get());
    }
}
