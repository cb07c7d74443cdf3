package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the logs with a prefix through the {@link ChunkIndex}. The cost does not depend on the number of logs. */
final class PrefixReader extends LogReader {
    /** The maximum number of index rows that one read examines, which takes a few milliseconds. */
    private static final InternalLimit ROWS_PER_READ_MAX = new InternalLimit("prefix rows per read", 8192, 1);

    /**
     * If at most this many logs have the prefix, {@link #skip} looks up the next record of each log. For this many
     * logs, the lookups take about as long as one read.
     */
    private static final InternalLimit FEW_LOGS = new InternalLimit("few logs", 128, 1);

    /** Finding a record of one log costs about as much as scanning this many index rows. */
    private static final int LOOKUP_ROWS = 16;

    /** From this many shards on, looking up a shard's own index rows is cheaper than scanning all of them. */
    private static final InternalLimit MANY_SHARDS = new InternalLimit("many shards", 8, 2);

    private static final int STEP_GROWTH = 8;

    private final LogSelector prefix;
    private final ShardIndex shardIndex;
    private @Nullable Boolean isSweeping;

    PrefixReader(RowTable table, LogSelector prefix, ShardIndex shardIndex) {
        super(table);
        this.shardIndex = shardIndex;
        this.prefix = prefix;
    }

    /** Index rows outlive their records while a large trim is swept. */
    private boolean isRemoved(ChunkIndex row) {
        if (isSweeping == null) {
            isSweeping = Timers.nextDue(table, UserDataRows.LOG_SWEEP) != Timers.NEVER;
        }
        return isSweeping && row.isRemoved(table);
    }

    @Override
    long beforePosition(long position) {
        throw new IllegalArgumentException("a prefix has no positions");
    }

    /**
     * Returns the sequence number before the last {@code records} records. Scans can only go forward, so this method
     * counts the records in windows that double in size as they move back from the end. Once a window without records has cost more than reading the heads of the logs, it jumps to their previous record instead.
     */
    @Override
    long beforeLast(long records, long through, Runnable examined) {
        long missing = records;
        long high = through;
        for (long width = 1; missing > 0 && high > 0; width = Math.min(2 * width, high)) {
            long low = Math.max(0, high - width);
            long found = new Window(low, high, Long.MAX_VALUE).scan(examined).count;
            if (found >= missing) {
                return new Window(low, high, found - missing).scan(examined).beforeNext;
            }
            missing -= found;
            high = low;
            OptionalLong previous =
                    found == 0 && width >= FEW_LOGS.get() ? lastUpTo(high, width, examined) : OptionalLong.empty();
            if (previous.isPresent()) {
                high = previous.getAsLong();
                width = 1;
            }
        }
        return high;
    }

    /** Returns the last sequence number of the prefix that is not after the given one, unless there are too many logs. */
    private OptionalLong lastUpTo(long sequence, long logsMax, Runnable examined) {
        AtomicLong logs = new AtomicLong();
        AtomicLong last = new AtomicLong();
        table.scan(KeyRange.prefix(LogHead.key(prefix.text())), (key, row) -> {
            examined.run();
            LogHead log = LogHead.decode(UserDataRows.name(key).text(), row);
            if (prefix.matches(log.name()) && log.lastSequence() > last.get()) {
                last.accumulateAndGet(new SingleLogReader(table, log).lastUpTo(sequence), Math::max);
            }
            return logs.incrementAndGet() <= logsMax / LOOKUP_ROWS;
        });
        return logs.get() <= logsMax / LOOKUP_ROWS ? OptionalLong.of(last.get()) : OptionalLong.empty();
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
                return (!prefix.matches(row.name()) || isRemoved(row) || add(row)) && row.lastSequence() < high;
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

    /**
     * Counts in steps, because each scan ends with a {@link #skip} over the records of other logs. The steps grow, so
     * that a long backlog pays for few skips.
     */
    @Override
    public Backlog backlog(long after, long last, int rowsMax) {
        Backlog backlog = new Backlog(0, 0, after);
        long rowsLeft = rowsMax;
        long step = FEW_LOGS.get();
        do {
            backlog = backlog.plus(count(backlog.through(), last, (int) Math.min(step, rowsLeft)));
            rowsLeft -= step;
            step *= STEP_GROWTH;
        } while (rowsLeft > 0 && backlog.through() < last);
        return backlog;
    }

    private Backlog count(long after, long last, int rowsMax) {
        AtomicLong records = new AtomicLong();
        AtomicLong oldestMillis = new AtomicLong();
        long through = scan(after, rowsMax, row -> {
            if (row.lastSequence() > last) {
                return last;
            }
            if (isRemoved(row)) {
                return row.lastSequence();
            }
            oldestMillis.compareAndSet(0, row.timeMillis());
            records.addAndGet(row.countAfter(after));
            return row.lastSequence();
        });
        return new Backlog(records.get(), oldestMillis.get(), Math.min(through, last));
    }

    @Override
    long visit(long after, Predicate<LogRecord> visitor) {
        ChunkFetcher chunks = new ChunkFetcher(
                table,
                (row, chunk) -> chunk.sequenceOf(offer(row.name(), chunk, chunk.positionAfter(after), visitor)) - 1);
        long scanned = scan(after, ROWS_PER_READ_MAX.get(), row -> {
            if (row.count() == 1 && chunks.isAtHand(row)) {
                return row.lastSequence()
                        - (visitor.test(Chunk.decodeSingle(
                                        row.name(), row.chunk().unsafeArray()))
                                ? 0
                                : 1);
            }
            return chunks.add(row).orElse(row.lastSequence());
        });
        return chunks.flush().orElse(scanned);
    }

    /**
     * Scans the index, and returns the sequence number that the scan has reached.
     *
     * @param visitor a function that receives each matching row, and returns the sequence number that it has reached in
     *     that row
     */
    private long scan(long after, int rowsMax, ToLongFunction<ChunkIndex> visitor) {
        if (prefix.shard().count() >= MANY_SHARDS.get()) {
            return scanShard(after, rowsMax, visitor);
        }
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

    /** Like {@link #scan}, but reads only the index rows of this shard. */
    private long scanShard(long after, int rowsMax, ToLongFunction<ChunkIndex> visitor) {
        long through = after;
        long lastRow = after;
        for (long rows = 0; through < end() && (rows < rowsMax || lastRow == after); ) {
            ShardIndex.Part part = shardIndex.after(table, through, end());
            for (int i = part.rowsUpTo(through); i < part.hashes().length; i++) {
                boolean isOwn = Integer.remainderUnsigned(
                                part.hashes()[i], prefix.shard().count())
                        == prefix.shard().index();
                ChunkIndex row = isOwn ? ChunkIndex.load(table, part.sequences()[i]) : null;
                long reached =
                        row != null && prefix.matches(row.name()) ? visitor.applyAsLong(row) : part.sequences()[i];
                if (reached != part.sequences()[i]) {
                    return reached;
                }
                lastRow = reached;
            }
            rows += (part.hashes().length + MANY_SHARDS.get() - 1) / MANY_SHARDS.get();
            through = part.through();
        }
        // A part may end inside a chunk, whose row is in the next part.
        return through < end() ? skip(lastRow) : end();
    }

    @Override
    long skip(long after) {
        return skip(after, FEW_LOGS.get());
    }

    /** Skips nothing if more than {@code logsMax} logs have the prefix. */
    long skip(long after, int logsMax) {
        List<Map.Entry<Bytes, byte[]>> heads = table.first(KeyRange.prefix(LogHead.key(prefix.text())), logsMax + 1);
        if (heads.size() > logsMax) {
            return after;
        }
        return heads.stream()
                .map(head -> LogHead.decode(UserDataRows.name(head.getKey()).text(), head.getValue()))
                .filter(log -> prefix.matches(log.name()))
                .mapToLong(log -> new SingleLogReader(table, log).skip(after))
                .min()
                .orElse(end());
    }
}
