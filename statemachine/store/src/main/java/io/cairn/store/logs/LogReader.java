package io.cairn.store.logs;

import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.LogGap;
import io.cairn.store.row.RowTable;
import java.util.function.Predicate;

/** Reads the records of one log or of all logs with a name prefix, in the order of their commits. */
public abstract sealed class LogReader permits SingleLogReader, PrefixReader {
    final RowTable table;
    private final long end;

    LogReader(RowTable table) {
        this.table = table;
        this.end = Sequences.last(table);
    }

    /**
     * The number of records that follow a sequence number.
     *
     * @param oldestMillis the time of the first of these records, or 0 if there is none
     * @param through the sequence number up to which records were counted
     */
    public record Backlog(long records, long oldestMillis, long through) {}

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
            LogGap gap = Sequences.gapAt(table, after);
            if (gap != null) {
                throw new GapException(gap);
            }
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
                        ? beforeLast(last.records(), examined)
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

    /** Counts the records after a sequence number. Examines at most about {@code rowsMax} rows. */
    public abstract Backlog backlog(long after, int rowsMax);

    /** Returns the sequence number after which a read must begin to start at the given position. */
    abstract long beforePosition(long position);

    /** Returns the sequence number after which a read must begin to get the last {@code records} records. */
    abstract long beforeLast(long records, Runnable examined);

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
        long position = from;
        for (ByteReader records = (from == chunk.first() ? chunk : chunk.from(from))
                        .records()
                        .reader();
                records.remaining() > 0; ) {
            if (!visitor.test(new LogRecord(
                    log, position, chunk.sequenceOf(position), chunk.timeMillis(), records.readSlice()))) {
                break;
            }
            position++;
        }
        return position;
    }
}
