package io.cairn.store.logs;

import io.cairn.common.Shard;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.row.RowTable;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the hash of the log's name for each {@link ChunkIndex} row that a reader of a shard has scanned. The readers
 * of the other shards then look up only their own rows, so the cost of a record does not grow with the number of shards.
 * When the index is full, the parts that were scanned first go first. Thread-safe.
 */
public final class ShardIndex {
    /** An index that keeps nothing. */
    public static final ShardIndex NONE = new ShardIndex(0);

    private static final InternalLimit PART_ROWS_MAX = new InternalLimit("shard index rows", 4096, 1);
    private static final int PART_BYTES = 192;

    /**
     * All index rows whose last sequence number is above {@code after} and at most {@code through}.
     *
     * @param viewEnd the last sequence number of the view that was scanned. Each removal takes a number, so a view with a
     *     lower end may have rows that are missing here.
     */
    @SuppressWarnings("ArrayRecordComponent") // The arrays never change, and parts are compared by identity.
    record Part(long after, long through, long viewEnd, long[] sequences, int[] hashes) {
        long bytes() {
            return PART_BYTES + (long) (Long.BYTES + Integer.BYTES) * sequences.length;
        }

        /** Returns the number of rows whose last sequence number is at most the given one. */
        int rowsUpTo(long sequence) {
            int found = Arrays.binarySearch(sequences, sequence);
            return found < 0 ? -found - 1 : found + 1;
        }
    }

    private final long bytesMax;
    private final NavigableMap<Long, Part> byStart = new ConcurrentSkipListMap<>();
    private final Queue<Part> byAge = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    public ShardIndex(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Returns a part that covers the next sequence number, and that has every row that the table has in its range.
     *
     * @param end the table's last sequence number, which must be above {@code after}
     */
    Part after(RowTable table, long after, long end) {
        Part known = find(after, end);
        if (known != null) {
            return known;
        }
        long limit = Math.min(end, nextStart(after));
        long[] sequences = new long[(int) Math.min(PART_ROWS_MAX.get(), limit - after)];
        int[] hashes = new int[sequences.length];
        AtomicInteger rows = new AtomicInteger();
        ChunkIndex.scan(table, after, row -> {
            if (row.lastSequence() > limit) {
                return false;
            }
            sequences[rows.get()] = row.lastSequence();
            hashes[rows.get()] = Shard.hash(row.name());
            return rows.incrementAndGet() < sequences.length;
        });
        int count = rows.get();
        Part part = new Part(
                after,
                count < sequences.length ? limit : sequences[count - 1],
                end,
                Arrays.copyOf(sequences, count),
                Arrays.copyOf(hashes, count));
        add(part);
        return part;
    }

    private @Nullable Part find(long after, long end) {
        Map.Entry<Long, Part> floor = byStart.floorEntry(after);
        return floor != null && floor.getValue().through > after && floor.getValue().viewEnd <= end
                ? floor.getValue()
                : null;
    }

    private long nextStart(long after) {
        return Objects.requireNonNullElse(byStart.higherKey(after), Long.MAX_VALUE);
    }

    private void add(Part part) {
        if (byStart.putIfAbsent(part.after, part) == null) {
            byAge.add(part);
            bytes.addAndGet(part.bytes());
        }
        for (Part oldest; bytes.get() > bytesMax && (oldest = byAge.poll()) != null; ) {
            byStart.remove(oldest.after);
            bytes.addAndGet(-oldest.bytes());
        }
    }
}
