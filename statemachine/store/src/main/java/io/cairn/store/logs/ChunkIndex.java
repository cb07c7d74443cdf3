package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.DeadLetterRanges;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An index row that locates a {@link Chunk} in the commit order of all logs. By scanning these small rows, a reader
 * finds the records of many logs without reading the records of unrelated logs. After a large trim, index rows may
 * briefly outlive their chunks.
 *
 * <pre>
 * key = ('s' | 'j') lastSequence:fixed64
 * row = name log:varint lastPosition:varint count:varint previous:varint timeMillis:varint (flags:byte (chunk tags?)?)?
 * flags = expiring | bounds &lt;&lt; 1
 * </pre>
 *
 * @param log the {@link LogHead#id}
 * @param previous the sequence number in the key of the log's previous index row, so that a log's index rows can be
 *     deleted without reading its chunks
 * @param chunk the encoded chunk if this row {@linkplain #holds holds} it, and otherwise empty
 * @param tags the hashes under which the {@link TagIndex} lists the chunk
 */
record ChunkIndex(
        UserDataRows kind,
        long lastSequence,
        String name,
        long log,
        long lastPosition,
        long count,
        long previous,
        long timeMillis,
        boolean expiring,
        WriteBounds bounds,
        Bytes chunk,
        List<Long> tags) {
    /** The row with the first sequence number whose index row is an {@link UserDataRows#ORDERED_INDEX} row. */
    private static final Bytes ORDERED_FROM = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("o"));

    private static final InternalLimit HELD_POSITIONS_MAX = new InternalLimit("held positions", 64, 0);
    private static final InternalLimit HELD_BYTES_MAX = new InternalLimit("held bytes", 768, 0);

    /** Bounds the search for the end of a write. */
    private static final int WRITE_CHUNKS_MAX = 128;

    private static final List<WriteBounds> BOUNDS = List.of(WriteBounds.values());

    /** Makes all further index rows {@link UserDataRows#ORDERED_INDEX} rows. */
    static void useOwnFamily(LogRows rows) {
        if (rows.table().row(ORDERED_FROM) == null) {
            rows.put(
                    ORDERED_FROM,
                    new ByteWriter()
                            .writeVarint(Sequences.last(rows.table()) + 1)
                            .toArray());
        }
    }

    private static long orderedFrom(RowTable table) {
        byte[] row = table.row(ORDERED_FROM);
        return row == null ? Long.MAX_VALUE : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    static ChunkIndex of(RowTable table, LogHead log, Chunk chunk, WriteBounds bounds, List<Long> tags) {
        boolean ordered = chunk.lastSequence() >= orderedFrom(table);
        return new ChunkIndex(
                ordered ? UserDataRows.ORDERED_INDEX : UserDataRows.LOG_INDEX,
                chunk.lastSequence(),
                log.name(),
                log.id(),
                chunk.next() - 1,
                chunk.records().count(),
                chunk.previous(),
                chunk.timeMillis(),
                log.isExpiring(chunk.first()),
                bounds,
                ordered && holds(chunk) ? Bytes.unsafeWrap(chunk.encode()) : Bytes.EMPTY,
                tags);
    }

    /**
     * Returns whether a chunk is stored in its index row. Each chunk of many short logs would cost a reader of their prefix
     * a block of its own. A long log keeps its chunks together, for its own readers.
     */
    private static boolean holds(Chunk chunk) {
        return chunk.first() <= HELD_POSITIONS_MAX.get()
                && chunk.records().size() + chunk.records().packedLabels().remaining() <= HELD_BYTES_MAX.get();
    }

    boolean hasChunk() {
        return chunk.length() > 0;
    }

    /** Only the head can tell, because the chunks of a large trim stay visible to commands until the store is written. */
    boolean isRemoved(RowTable table) {
        LogHead head = LogHead.load(table, name);
        return head.id() != log || head.first() > lastPosition;
    }

    Chunk read(RowTable table) {
        byte[] stored = hasChunk() ? chunk.unsafeArray() : table.row(chunkKey());
        if (stored == null) {
            throw Chunk.missing(name, lastPosition);
        }
        return Chunk.decode(stored);
    }

    /** Returns whether any log has a record with this sequence number. */
    static boolean hasRecord(RowTable table, long sequence) {
        return first(table, sequence - 1)
                .filter(row -> row.lastSequence - row.count < sequence && !row.isRemoved(table))
                .isPresent();
    }

    Bytes chunkKey() {
        return Chunk.key(log, lastPosition, expiring);
    }

    Bytes key() {
        return kind.key(UserDataRows.sortable(lastSequence));
    }

    static @Nullable ChunkIndex load(RowTable table, long lastSequence) {
        for (UserDataRows kind : List.of(UserDataRows.ORDERED_INDEX, UserDataRows.LOG_INDEX)) {
            byte[] row = table.row(kind.key(UserDataRows.sortable(lastSequence)));
            if (row != null) {
                return decode(kind, lastSequence, row);
            }
        }
        return null;
    }

    /** Visits the index rows of the chunks that contain a sequence number greater than {@code after}, in order, until the visitor returns false. */
    static void scan(RowTable table, long after, Predicate<ChunkIndex> visitor) {
        long orderedFrom = orderedFrom(table);
        if ((after + 1 >= orderedFrom || scan(table, UserDataRows.LOG_INDEX, after, visitor))
                && orderedFrom != Long.MAX_VALUE) {
            scan(table, UserDataRows.ORDERED_INDEX, after, visitor);
        }
    }

    /** Returns false if the visitor has stopped. */
    private static boolean scan(RowTable table, UserDataRows kind, long after, Predicate<ChunkIndex> visitor) {
        AtomicBoolean more = new AtomicBoolean(true);
        table.scan(LogRows.after(kind, after), (key, row) -> {
            more.setPlain(visitor.test(decode(kind, LogRows.suffix(key), row)));
            return more.getPlain();
        });
        return more.getPlain();
    }

    /** Returns the first index row whose chunk has a record after the sequence number. */
    static Optional<ChunkIndex> first(RowTable table, long after) {
        List<ChunkIndex> found = new ArrayList<>(1);
        scan(table, after, row -> !found.add(row));
        return found.stream().findFirst();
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

    /**
     * Returns the sequence numbers from a record to the end of its write. If that end is unknown, the range includes all
     * later records with the same time.
     */
    static DeadLetterRanges.Range restOfWrite(RowTable table, long sequence, Versions versions) {
        ChunkIndex own = first(table, sequence - 1).orElse(null);
        if (own == null
                || (versions.hasV21() && own.lastSequence - own.count >= sequence)
                || own.bounds == WriteBounds.EACH_RECORD) {
            return new DeadLetterRanges.Range(sequence, sequence, versions.hasV21());
        }
        List<ChunkIndex> write = new ArrayList<>(List.of(own));
        scan(
                table,
                own.lastSequence,
                row -> row.bounds == WriteBounds.CONTINUES
                        && row.timeMillis == own.timeMillis
                        && write.add(row)
                        && write.size() < WRITE_CHUNKS_MAX);
        return own.bounds == WriteBounds.UNKNOWN || write.size() == WRITE_CHUNKS_MAX
                ? new DeadLetterRanges.Range(sequence, before(table, own.timeMillis + 1), false)
                : new DeadLetterRanges.Range(sequence, write.getLast().lastSequence, true);
    }

    private static ChunkIndex decode(UserDataRows kind, long lastSequence, byte[] row) {
        return ByteReader.parseRow(row, in -> {
            String name = in.readText();
            long log = in.readVarint();
            long lastPosition = in.readVarint();
            long count = in.readVarint();
            long previous = in.readVarint();
            long timeMillis = in.readVarint();
            int flags = in.remaining() > 0 ? in.readByte() : 0;
            return new ChunkIndex(
                    kind,
                    lastSequence,
                    name,
                    log,
                    lastPosition,
                    count,
                    previous,
                    timeMillis,
                    (flags & 1) != 0,
                    BOUNDS.get(flags >> 1),
                    in.remaining() > 0 ? in.readBytes() : Bytes.EMPTY,
                    in.remaining() > 0 ? in.readList(in::readFixed64) : List.of());
        });
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().writeText(name).writeVarint(log).writeVarint(lastPosition);
        out.writeVarint(count).writeVarint(previous).writeVarint(timeMillis);
        int flags = (expiring ? 1 : 0) | bounds.ordinal() << 1;
        if (flags != 0 || hasChunk() || !tags.isEmpty()) {
            out.writeByte(flags);
        }
        if (hasChunk() || !tags.isEmpty()) {
            out.writeBytes(chunk);
        }
        if (!tags.isEmpty()) {
            out.writeVarint(tags.size());
            tags.forEach(out::writeFixed64);
        }
        return out.toArray();
    }

    /** Returns how many of the chunk's records follow a sequence number, which must be below {@link #lastSequence}. */
    long countAfter(long sequence) {
        return Math.min(count, lastSequence - sequence);
    }
}
