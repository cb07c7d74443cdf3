package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.List;

/**
 * Consecutive records of one append, stored as one row. The key ends in the last position, so a seek to any position
 * finds its chunk.
 *
 * <pre>
 * key = 'r' name 0 last:fixed64
 * row = first:varint offset:varint timeMillis:varint count:varint record*
 * </pre>
 *
 * @param offset the offset of the first record; see {@link LogHead}
 * @param records at least one
 */
record Chunk(long first, long offset, long timeMillis, List<Bytes> records) {
    /** A chunk ends once it has this many bytes. Reading one record reads its chunk, and only whole chunks are deleted. */
    static final int BYTES_GOAL = 32 << 10;

    /** Bounds the heap that decoding tiny records takes. */
    static final int RECORDS_MAX = 1024;

    private static final int HEADER_BYTES_MAX = 40;

    static Bytes key(String log, long position) {
        return UserDataRows.LOG_CHUNK.key(Bytes.utf8(log).next(), UserDataRows.sortable(position));
    }

    /** The rows of the chunks whose last position is at least {@code from} and below {@code to}. */
    static KeyRange range(String log, long from, long to) {
        return new KeyRange(key(log, from), key(log, to));
    }

    /** @param position a position between the log's first and last positions, inclusive */
    static Chunk at(RowTable table, LogHead log, long position) {
        return table.first(range(log.name(), position, log.next()), 1).stream()
                .map(row -> decode(row.getValue()))
                .filter(chunk -> chunk.first <= position)
                .findFirst()
                .orElseThrow(() -> missing(log.name(), position));
    }

    static FaultException missing(String log, long position) {
        return new FaultException("the store lacks position " + position + " of the log " + log);
    }

    static Chunk decode(byte[] row) {
        return MetaRows.parse(
                row, in -> new Chunk(in.readVarint(), in.readVarint(), in.readVarint(), in.readList(in::readBytes)));
    }

    byte[] encode() {
        int size = HEADER_BYTES_MAX;
        for (Bytes record : records) {
            size += ByteWriter.sizeOf(record.length());
        }
        ByteWriter out = new ByteWriter(size).writeVarint(first).writeVarint(offset);
        out.writeVarint(timeMillis).writeVarint(records.size());
        records.forEach(out::writeBytes);
        return out.toArray();
    }

    /** The position after the last record. */
    long next() {
        return first + records.size();
    }

    Bytes record(long position) {
        return records.get((int) (position - first));
    }

    /** @param position from {@link #first} to {@link #next}, inclusive */
    long offsetOf(long position) {
        long sum = offset;
        for (long before = first; before < position; before++) {
            sum += record(before).length();
        }
        return sum;
    }
}
