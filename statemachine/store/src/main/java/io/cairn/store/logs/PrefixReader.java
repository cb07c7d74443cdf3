package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the logs with a prefix through the {@link ChunkIndex}. The cost does not depend on the number of logs. */
final class PrefixReader extends LogReader {
    /** The maximum number of index rows that one read examines, which takes a few milliseconds. */
    private static final int ROWS_PER_READ_MAX = 8192;

    /**
     * If at most this many logs have the prefix, {@link #skip} looks up the next record of each log. For this many
     * logs, the lookups take about as long as one read.
     */
    private static final int FEW_LOGS = 128;

    private final LogSelector prefix;

    PrefixReader(RowTable table, LogSelector prefix) {
        super(table);
        this.prefix = prefix;
    }

    @Override
    long beforePosition(long position) {
        throw new IllegalArgumentException("a prefix has no positions");
    }

    /**
     * Returns the sequence number before the last {@code records} records. Scans can only go forward, so this method
     * counts the records in windows that double in size as they move back from the end.
     */
    @Override
    long beforeLast(long records, Runnable examined) {
        long missing = records;
        long high = end();
        for (long width = 1; missing > 0 && high > 0; width = Math.min(2 * width, high)) {
            long low = Math.max(0, high - width);
            long found = new Window(low, high, Long.MAX_VALUE).scan(examined).count;
            if (found >= missing) {
                return new Window(low, high, found - missing).scan(examined).beforeNext;
            }
            missing -= found;
            high = low;
        }
        return high;
    }

    /** Counts the records whose sequence numbers are above {@code low} and at most {@code high}, up to a limit. */
    private final class Window {
        private final long low;
        private final long high;
        private final long limit;
        private long count;

        /** The sequence number before the first record beyond the limit. */
        private long beforeNext;

        Window(long low, long high, long limit) {
            this.low = low;
            this.high = high;
            this.limit = limit;
        }

        Window scan(Runnable examined) {
            ChunkIndex.scan(table, low, row -> {
                examined.run();
                return (!prefix.matches(row.name()) || add(row)) && row.lastSequence() < high;
            });
            return this;
        }

        private boolean add(ChunkIndex row) {
            long before = row.lastSequence() - row.countAfter(low);
            long inside = Math.max(0, Math.min(high, row.lastSequence()) - before);
            long taken = Math.min(inside, limit - count);
            count += taken;
            beforeNext = before + taken;
            return taken == inside;
        }
    }

    @Override
    long checkRemovals(Bookmark reader) {
        return Removals.check(table, prefix, reader);
    }

    @Override
    void checkRemovalsSince(long millis, long after, Runnable examined) {
        Removals.checkSince(table, UserDataRows.LOG_TRIM, prefix, millis, after, examined);
        Removals.checkSince(table, UserDataRows.LOG_DELETION, prefix, millis, after, examined);
    }

    @Override
    public Backlog backlog(long after, int rowsMax) {
        AtomicLong records = new AtomicLong();
        AtomicLong oldestMillis = new AtomicLong();
        long through = scan(after, rowsMax, row -> {
            oldestMillis.compareAndSet(0, row.timeMillis());
            records.addAndGet(row.countAfter(after));
            return row.lastSequence();
        });
        return new Backlog(records.get(), oldestMillis.get(), through);
    }

    @Override
    long visit(long after, Predicate<LogRecord> visitor) {
        return scan(after, ROWS_PER_READ_MAX, row -> {
            Chunk chunk = chunk(row);
            return chunk == null
                    ? row.lastSequence()
                    : chunk.sequenceOf(offer(row.name(), chunk, chunk.positionAfter(after), visitor)) - 1;
        });
    }

    /** Reads the chunk of an index row. Returns null if the chunk was removed and its index row is not deleted yet. */
    private @Nullable Chunk chunk(ChunkIndex index) {
        byte[] row = table.row(Chunk.key(index.log(), index.lastPosition()));
        if (row != null) {
            return Chunk.decode(row);
        }
        LogHead log = LogHead.load(table, index.name());
        if (log.id() == index.log() && log.first() <= index.lastPosition()) {
            throw Chunk.missing(index.name(), index.lastPosition());
        }
        return null;
    }

    /**
     * Scans the index, and returns the sequence number that the scan has reached.
     *
     * @param visitor a function that receives each matching row, and returns the sequence number that it has reached in
     *     that row
     */
    private long scan(long after, int rowsMax, ToLongFunction<ChunkIndex> visitor) {
        AtomicLong through = new AtomicLong(end());
        AtomicLong rows = new AtomicLong();
        ChunkIndex.scan(table, after, row -> {
            long reached = prefix.matches(row.name()) ? visitor.applyAsLong(row) : row.lastSequence();
            boolean continues = reached == row.lastSequence() && rows.incrementAndGet() < rowsMax;
            through.set(continues ? end() : reached);
            return continues;
        });
        return rows.get() < rowsMax ? through.get() : skip(through.get());
    }

    /**
     * Skips the records of other logs. Returns a sequence number from which a read can continue without missing any
     * record of the prefix that follows {@code after}.
     */
    private long skip(long after) {
        List<Map.Entry<Bytes, byte[]>> heads = table.first(KeyRange.prefix(LogHead.key(prefix.text())), FEW_LOGS + 1);
        if (heads.size() > FEW_LOGS) {
            return after;
        }
        return heads.stream()
                .map(head -> LogHead.decode(UserDataRows.name(head.getKey()).text(), head.getValue()))
                .filter(log -> prefix.matches(log.name()))
                .mapToLong(log -> new SingleLogReader(table, log).beforeNext(after))
                .min()
                .orElse(end());
    }
}
