package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogGap;
import io.cairn.store.row.RowTable;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the records of one log or of a prefix from a view, in the order of their commits. */
public abstract sealed class LogReader permits SingleLogReader, PrefixReader {
    final RowTable table;
    private final long end;

    LogReader(RowTable table) {
        this.table = table;
        this.end = Sequences.last(table);
    }

    /**
     * The records that follow a sequence number.
     *
     * @param oldestMillis the time of the first of them; 0 if there is none
     * @param through the sequence number up to which they were counted
     */
    public record Backlog(long records, long oldestMillis, long through) {}

    /** The view's last sequence number. A reader that has come this far has seen all records. */
    public final long end() {
        return end;
    }

    /**
     * Finds where to begin.
     *
     * @param examined called for each row that is looked at, where their number has no bound; may throw
     * @throws GapException if the start is no place in these logs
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
            long after = before(time.millis());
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

    /** Searches the index, in which time never goes back. */
    private long before(long millis) {
        long low = 0;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            Optional<ChunkIndex> row = ChunkIndex.first(table, middle);
            if (row.isPresent() && row.get().timeMillis() < millis) {
                low = row.get().lastSequence();
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Offers records to the visitor, and returns where to continue. It may return before the {@link #end} even if the
     * visitor wants more, since it does a bounded amount of work besides visiting.
     *
     * @param from the result of {@link #seek} or of an earlier read, in this view or an older one
     * @param visitor returns false to decline a record, which ends the read before it
     * @throws GapException if records after the bookmark were removed
     */
    public final Bookmark read(Bookmark from, Predicate<LogRecord> visitor) {
        long checked = checkRemovals(from);
        return checked < end ? new Bookmark(from.after(), checked) : new Bookmark(visit(from.after(), visitor), end);
    }

    /** Counts the records after a sequence number, looking at about {@code rowsMax} rows at most. */
    public abstract Backlog backlog(long after, int rowsMax);

    /** Returns the sequence number after which the given position comes. */
    abstract long beforePosition(long position);

    /** Returns the sequence number after which this many records come. */
    abstract long beforeLast(long records, Runnable examined);

    /** Returns the sequence number up to which removals were checked. */
    abstract long checkRemovals(Bookmark reader);

    /** See {@link Removals#checkSince}. */
    abstract void checkRemovalsSince(long millis, long after, Runnable examined);

    /** Returns the sequence number after which to continue. */
    abstract long visit(long after, Predicate<LogRecord> visitor);

    /** Offers a chunk's records from a position on. Returns the first position that was not taken. */
    static long offer(String log, Chunk chunk, long from, Predicate<LogRecord> visitor) {
        long position = from;
        for (Bytes record : chunk.from(from).records()) {
            if (!visitor.test(new LogRecord(log, position, chunk.sequenceOf(position), chunk.timeMillis(), record))) {
                break;
            }
            position++;
        }
        return position;
    }
}
