package io.cairn.store.logs;

import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Reads the records with a tag through the {@link TagIndex}. The cost does not depend on the records without the tag. If
 * the tag is common in other logs, the reader alternates between the index and its own logs to skip their rows.
 */
final class TaggedReader extends LogReader {
    /** The maximum number of index rows that one read examines. Each may cost a chunk. */
    private static final InternalLimit ROWS_PER_READ_MAX = new InternalLimit("tag rows per read", 2048, 1);

    /** After this many rows of other logs, it is cheaper to look up the next record of a log, or of a few logs. */
    private static final InternalLimit FOREIGN_ROWS_OF_LOG = new InternalLimit("foreign rows of a log", 16, 1);

    private static final InternalLimit FOREIGN_ROWS_OF_PREFIX = new InternalLimit("foreign rows of a prefix", 1024, 1);

    /** The most records that {@link #beforeLast} reads in one window. */
    private static final InternalLimit WINDOW_RECORDS_MAX = new InternalLimit("tag window", 256, 1);

    /** Reading the head of a log costs about as much as this many index rows. */
    private static final int ROWS_PER_HEAD = 2;

    private final LogReader all;
    private final LogSelector logs;
    private final String tag;
    private final long hash;
    private final boolean isSweeping;

    TaggedReader(LogReader all, LogSelector logs, String tag) {
        super(all.table);
        this.all = all;
        this.logs = logs;
        this.tag = tag;
        this.hash = TagIndex.hash(tag);
        this.isSweeping = Timers.nextDue(table, UserDataRows.LOG_SWEEP) != Timers.NEVER;
    }

    static TaggedReader of(RowTable table, LogSelector logs, String tag) {
        return new TaggedReader(LogReader.of(table, logs, "", ShardIndex.NONE), logs, tag);
    }

    /** Returns the first sequence number above {@code after} and up to {@code through} of a record with the tag. */
    OptionalLong first(long after, long through, Runnable examined) {
        return sequences(after, through, 1, examined).stream()
                .mapToLong(Long::longValue)
                .findFirst();
    }

    /** Like {@link #first}, but takes no more than a multiple of the time in which the selected logs could be listed and skipped. */
    OptionalLong firstBySkipping(long after, Runnable examined) {
        Scan scan = new Scan(after, end(), Integer.MAX_VALUE, examined);
        scan.skipsMore = logs.isPrefix();
        return sequences(scan, 1).stream().mapToLong(Long::longValue).findFirst();
    }

    private List<Long> sequences(long after, long through, int countMax, Runnable examined) {
        return sequences(new Scan(after, through, Integer.MAX_VALUE, examined), countMax);
    }

    private List<Long> sequences(Scan scan, int countMax) {
        long after = scan.reached;
        long through = scan.through;
        List<Long> found = new ArrayList<>();
        scan.run(row -> offer(
                row,
                after,
                record -> record.sequence() <= through && found.add(record.sequence()) && found.size() < countMax));
        return found;
    }

    /** Scans can only go forward, so this moves back in windows that double in size, and halve if they hold too much. */
    @Override
    long beforeLast(long records, long through, Runnable examined) {
        long missing = records;
        long high = through;
        for (long width = 1; missing > 0 && high > 0; ) {
            long low = Math.max(0, high - width);
            List<Long> found = sequences(low, high, WINDOW_RECORDS_MAX.get() + 1, examined);
            if (found.size() > WINDOW_RECORDS_MAX.get()) {
                width /= 2;
            } else if (found.size() >= missing) {
                return found.get((int) (found.size() - missing)) - 1;
            } else {
                missing -= found.size();
                high = low;
                width = found.size() > WINDOW_RECORDS_MAX.get() / 2 ? width : Math.min(2 * width, high);
            }
        }
        return high;
    }

    @Override
    long visit(long after, Predicate<LogRecord> visitor) {
        return new Scan(after, end(), ROWS_PER_READ_MAX.get(), () -> {}).run(row -> offer(row, after, visitor));
    }

    @Override
    public Backlog backlog(long after, long last, int rowsMax) {
        AtomicLong records = new AtomicLong();
        AtomicLong oldestMillis = new AtomicLong();
        long through = new Scan(after, last, rowsMax, () -> {}).run(row -> {
            if (row.lastSequence() > last) {
                return last;
            }
            if (records.get() > 0 && !isSweeping) {
                records.addAndGet(row.count());
                return row.lastSequence();
            }
            return offer(row, after, record -> {
                oldestMillis.compareAndSet(0, record.timeMillis());
                records.incrementAndGet();
                return true;
            });
        });
        return new Backlog(records.get(), oldestMillis.get(), Math.min(through, last));
    }

    /** Offers the tagged records of a row's chunk, and returns the last sequence number that the visitor has not declined. */
    private long offer(TagIndex.Row row, long after, Predicate<LogRecord> visitor) {
        ChunkIndex index = row.index(table);
        if (isSweeping && index.isRemoved(table)) {
            return row.lastSequence();
        }
        Chunk chunk = index.read(table);
        long from = chunk.positionAfter(after);
        return chunk.sequenceOf(offer(
                        row.log(),
                        chunk,
                        from,
                        record -> !record.labels().tags().contains(tag) || visitor.test(record)))
                - 1;
    }

    /** One pass over the tag's rows of the selected logs. */
    private final class Scan {
        private final long through;
        private final Runnable examined;
        private long reached;
        private int rowsLeft;
        private int foreignLeft;
        private boolean stopped;

        /** Whether each skip may look up more logs than the last. */
        private boolean skipsMore;

        Scan(long after, long through, int rowsMax, Runnable examined) {
            this.reached = after;
            this.through = through;
            this.rowsLeft = rowsMax;
            this.examined = examined;
        }

        /** Returns the sequence number that the scan has reached. The visitor returns that within its row. */
        long run(ToLongFunction<TagIndex.Row> visitor) {
            int foreignMax = (logs.isPrefix() ? FOREIGN_ROWS_OF_PREFIX : FOREIGN_ROWS_OF_LOG).get();
            while (!stopped && reached < through) {
                foreignLeft = foreignMax;
                TagIndex.scan(table, hash, reached, row -> accept(row, visitor));
                if (!stopped) {
                    reached = foreignLeft > 0 ? through : skip(foreignMax);
                }
                foreignMax = skipsMore ? 2 * foreignMax : foreignMax;
            }
            return reached;
        }

        private long skip(int scannedRows) {
            return skipsMore && all instanceof PrefixReader prefix
                    ? prefix.skip(reached, scannedRows / ROWS_PER_HEAD)
                    : all.skip(reached);
        }

        private boolean accept(TagIndex.Row row, ToLongFunction<TagIndex.Row> visitor) {
            examined.run();
            boolean isOwn = logs.matches(row.log());
            reached = isOwn ? visitor.applyAsLong(row) : row.lastSequence();
            foreignLeft -= isOwn ? 0 : 1;
            stopped = reached != row.lastSequence() || reached >= through || --rowsLeft <= 0;
            return !stopped && foreignLeft > 0;
        }
    }

    @Override
    long skip(long after) {
        return all.skip(after);
    }

    @Override
    long beforePosition(long position) {
        return all.beforePosition(position);
    }

    @Override
    long checkRemovals(Bookmark reader) {
        return all.checkRemovals(reader);
    }

    @Override
    void checkRemovalsSince(long millis, long after, Runnable examined) {
        all.checkRemovalsSince(millis, after, examined);
    }
}
