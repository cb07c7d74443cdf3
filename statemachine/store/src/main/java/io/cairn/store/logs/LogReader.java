package io.cairn.store.logs;

import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import io.cairn.store.row.RowTable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the records of one log or of all logs with a name prefix, in the order of their commits. */
public abstract sealed class LogReader permits SingleLogReader, PrefixReader, TaggedReader {
    /** The most records that a backward read fetches together. It discards those that the visitor declines. */
    private static final InternalLimit BACKWARD_RECORDS_MAX = new InternalLimit("backward records", 128, 1);

    /** The most bytes of those records that it holds, beyond the newest record. */
    private static final InternalLimit BACKWARD_BYTES_MAX = new InternalLimit("backward bytes", 1 << 20, 1);

    final RowTable table;
    private final long end;

    LogReader(RowTable table) {
        this.table = table;
        this.end = Sequences.last(table);
    }

    /** Returns a reader of these logs, or of their records with a tag unless it is empty. */
    static LogReader of(RowTable table, LogSelector logs, String tag, ShardIndex shardIndex) {
        LogReader all = logs.isPrefix()
                ? new PrefixReader(table, logs, shardIndex)
                : new SingleLogReader(table, LogHead.load(table, logs.text()));
        return tag.isEmpty() ? all : new TaggedReader(all, logs, tag);
    }

    /**
     * The number of records that follow a sequence number.
     *
     * @param oldestMillis the time of the first of these records, or 0 if there is none
     * @param through the sequence number up to which records were counted
     */
    public record Backlog(long records, long oldestMillis, long through) {
        /** Adds the backlog that was counted after {@link #through}. */
        public Backlog plus(Backlog later) {
            return new Backlog(
                    records + later.records,
                    records > 0 ? oldestMillis : later.oldestMillis,
                    Math.max(through, later.through));
        }
    }

    /** Returns the view's last sequence number. A reader that has reached it has seen all records. */
    public final long end() {
        return end;
    }

    /**
     * Returns the bookmark at which a read begins.
     *
     * @param examined called for each row of a scan whose length is unbounded. It may throw to abort.
     * @throws GapException if the start is not a valid position in these logs
     */
    public final Bookmark seek(ReadStart start, Runnable examined) {
        if (start instanceof ReadStart.Resume resume) {
            long after = resume.bookmark().after();
            requireOwn(after);
            return new Bookmark(
                    after, Math.min(end, Math.max(after, resume.bookmark().checked())));
        }
        if (start instanceof ReadStart.Time time) {
            long after = time.millis() > 0 ? ChunkIndex.before(table, time.millis()) : 0;
            if (!time.skipsRemoved() && time.millis() > 0) {
                checkRemovalsSince(time.millis(), after, examined);
            }
            return new Bookmark(after, end);
        }
        return new Bookmark(
                start instanceof ReadStart.Last last
                        ? beforeLast(last.records(), end, examined)
                        : beforePosition(((ReadStart.Position) start).position()),
                end);
    }

    /**
     * Offers records to the visitor, and returns the bookmark to continue from. Each call does a bounded amount of
     * scanning, so it may return before the {@link #end} even if the visitor accepts every record.
     *
     * @param from the result of {@link #seek} or of an earlier read, in this view or an older one
     * @param visitor returns false to decline a record, which ends the read before it
     * @throws GapException if records after the bookmark were removed
     */
    public final Bookmark read(Bookmark from, Predicate<LogRecord> visitor) {
        long checked = checkRemovals(from);
        return checked < end ? new Bookmark(from.after(), checked) : new Bookmark(visit(from.after(), visitor), end);
    }

    /**
     * Offers the records up to a sequence number to the visitor, newest first, until it declines one or the oldest
     * remaining record was offered.
     *
     * @param examined see {@link #seek}
     * @return the sequence number of the record that the visitor declined, or 0 if there is none
     * @throws GapException if the sequence number is not part of this cluster's history
     */
    public final long readBackwards(long through, Runnable examined, Predicate<LogRecord> visitor) {
        requireOwn(through);
        long high = through;
        for (int count = 1; high > 0; count = Math.min(BACKWARD_RECORDS_MAX.get(), 2 * count)) {
            long low = beforeLast(count, high, examined);
            if (low >= high) {
                break;
            }
            Tail tail = new Tail(low);
            visitAll(low, high, examined, tail);
            for (LogRecord record : tail.newestFirst) {
                if (!visitor.test(record)) {
                    return record.sequence();
                }
            }
            high = tail.after;
        }
        return 0;
    }

    /** Passes on the records with these sequence numbers, in this order, and leaves out those that the logs lack. */
    public final void readEach(List<Long> sequences, Consumer<LogRecord> visitor) {
        AtomicInteger next = new AtomicInteger();
        while (next.get() < sequences.size()) {
            int first = next.get();
            visit(sequences.get(first) - 1, record -> {
                boolean isNext = next.get() < sequences.size() && record.sequence() == sequences.get(next.get());
                if (isNext) {
                    visitor.accept(record);
                    next.incrementAndGet();
                }
                return isNext;
            });
            next.compareAndSet(first, first + 1);
        }
    }

    /** Keeps the newest of the records that it is given. */
    private static final class Tail implements Predicate<LogRecord> {
        private final Deque<LogRecord> newestFirst = new ArrayDeque<>();
        private long after;
        private long bytes;

        Tail(long after) {
            this.after = after;
        }

        @Override
        public boolean test(LogRecord record) {
            newestFirst.addFirst(record);
            bytes += record.bytes().remaining();
            while (bytes > BACKWARD_BYTES_MAX.get() && newestFirst.size() > 1) {
                LogRecord oldest = newestFirst.removeLast();
                bytes -= oldest.bytes().remaining();
                after = oldest.sequence();
            }
            return true;
        }
    }

    /** Offers all records above {@code low} and up to {@code high} to a visitor that accepts them. */
    private void visitAll(long low, long high, Runnable examined, Predicate<LogRecord> visitor) {
        for (long reached = low; reached < high; examined.run()) {
            reached = visit(reached, record -> record.sequence() <= high && visitor.test(record));
        }
    }

    private void requireOwn(long sequence) {
        LogGap gap = Sequences.gapAt(table, sequence);
        if (gap != null) {
            throw new GapException(gap);
        }
    }

    /** Counts the records after a sequence number. Examines at most about {@code rowsMax} rows. */
    public final Backlog backlog(long after, int rowsMax) {
        return backlog(after, end, rowsMax);
    }

    /** Like {@link #backlog(long, int)}, up to the {@link Backlog#through} of an earlier count. */
    public abstract Backlog backlog(long after, long last, int rowsMax);

    /** Returns the sequence number after which a read must begin to start at the given position. */
    abstract long beforePosition(long position);

    /** Returns the sequence number after which a read must begin to get the last {@code records} records up to the sequence number {@code through}. */
    abstract long beforeLast(long records, long through, Runnable examined);

    /** Skips the records of other logs. Returns a sequence number from which a read misses no record that follows {@code after}. */
    abstract long skip(long after);

    /**
     * Checks for removed records that the reader has missed, and returns the sequence number up to which removals were
     * checked.
     */
    abstract long checkRemovals(Bookmark reader);

    /** See {@link Removals#checkSince}. */
    abstract void checkRemovalsSince(long millis, long after, Runnable examined);

    /**
     * Offers the records after a sequence number to the visitor, and returns the sequence number after which to
     * continue.
     */
    abstract long visit(long after, Predicate<LogRecord> visitor);

    /**
     * Offers a chunk's records to the visitor, starting at a position. Returns the first position that the visitor did
     * not accept.
     */
    static long offer(String log, Chunk chunk, long from, Predicate<LogRecord> visitor) {
        Records offered = (from == chunk.first() ? chunk : chunk.from(from)).records();
        long position = from;
        for (Records.Reader records = offered.reader(); records.next(); position++) {
            LogRecord record = new LogRecord(
                    log, position, chunk.sequenceOf(position), chunk.timeMillis(), records.value(), records.labels());
            if (visitor instanceof RunVisitor runs && offered.count() > 1 && !offered.hasLabels()) {
                return from + runs.offer(record, offered.after(offered.first(1, 0)));
            }
            if (!visitor.test(record)) {
                break;
            }
        }
        return position;
    }
}
