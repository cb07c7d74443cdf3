package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An index row that locates a {@link Chunk} in the commit order of all logs. By scanning these small rows, a reader
 * finds the records of many logs without reading the records of unrelated logs. After a large trim, index rows may
 * briefly outlive their chunks.
 *
 * <pre>
 * key = 's' lastSequence:fixed64
 * row = name log:varint lastPosition:varint count:varint previous:varint timeMillis:varint expiring:byte?
 * </pre>
 *
 * @param log the {@link LogHead#id}
 * @param previous the sequence number in the key of the log's previous index row, so that a log's index rows can be
 *     deleted without reading its chunks
 */
record ChunkIndex(
        long lastSequence,
        String name,
        long log,
        long lastPosition,
        long count,
        long previous,
        long timeMillis,
        boolean expiring) {
    static ChunkIndex of(LogHead log, Chunk chunk) {
        return new ChunkIndex(
                chunk.lastSequence(),
                log.name(),
                log.id(),
                chunk.next() - 1,
                chunk.records().count(),
                chunk.previous(),
                chunk.timeMillis(),
                log.isExpiring(chunk.first()));
    }

    Bytes chunkKey() {
        return Chunk.key(log, lastPosition, expiring);
    }

    static Bytes key(long lastSequence) {
        return UserDataRows.LOG_INDEX.key(UserDataRows.sortable(lastSequence));
    }

    static @Nullable ChunkIndex load(RowTable table, long lastSequence) {
        byte[] row = table.row(key(lastSequence));
        return row == null ? null : decode(lastSequence, row);
    }

    /** Visits the index rows of the chunks that contain a sequence number greater than {@code after}, in order, until the visitor returns false. */
    static void scan(RowTable table, long after, Predicate<ChunkIndex> visitor) {
        table.scan(
                LogRows.after(UserDataRows.LOG_INDEX, after),
                (key, row) -> visitor.test(decode(LogRows.suffix(key), row)));
    }

    /** Returns the first index row whose chunk has a record after the sequence number. */
    static Optional<ChunkIndex> first(RowTable table, long after) {
        return table.first(LogRows.after(UserDataRows.LOG_INDEX, after), 1).stream()
                .map(row -> decode(LogRows.suffix(row.getKey()), row.getValue()))
                .findFirst();
    }

    /**
     * Returns a sequence number that separates the records before a time from the later records. A binary search finds
     * it, because times in the index never decrease.
     */
    static long before(RowTable table, long millis) {
        long low = 0;
        long high = Sequences.last(table);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Optional<ChunkIndex> row = first(table, middle);
            if (row.isPresent() && row.get().timeMillis() < millis) {
                low = row.get().lastSequence();
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static ChunkIndex decode(long lastSequence, byte[] row) {
        return ByteReader.parseRow(
                row,
                in -> new ChunkIndex(
                        lastSequence,
                        in.readText(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.remaining() > 0 && in.readByte() != 0));
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().writeText(name).writeVarint(log).writeVarint(lastPosition);
        out.writeVarint(count).writeVarint(previous).writeVarint(timeMillis);
        return (expiring ? out.writeByte(1) : out).toArray();
    }

    /** Returns how many of the chunk's records follow a sequence number, which must be below {@link #lastSequence}. */
    long countAfter(long sequence) {
        return Math.min(count, lastSequence - sequence);
    }
}
