package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.Labels;
import io.cairn.store.model.Records;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Consecutive records of one append, stored as one row. The key ends in the last position, so a seek to any position
 * finds its chunk.
 *
 * <pre>
 * key = ('d' | 'h') log:fixed64 last:fixed64
 * row = first:varint sequence:varint previous:varint offset:varint timeMillis:varint count:varint value* labels*
 *     | 0 lastSequence:varint     if the chunk is stored in its {@link ChunkIndex} row
 * </pre>
 *
 * @param first the position of the first record
 * @param sequence the sequence number of the first record. The other records have consecutive numbers.
 * @param previous the sequence number of the record that precedes this chunk in its log, or 0 if there was none
 * @param offset the offset of the first record; see {@link LogHead}
 * @param records at least one; see {@link Records} for their encoding
 */
record Chunk(long first, long sequence, long previous, long offset, long timeMillis, Records records) {
    /**
     * The maximum size of a chunk, unless it consists of a single larger record. Chunks are small because reading one
     * record reads its whole chunk, and trimming one record rewrites the chunk.
     */
    static final InternalLimit BYTES_MAX = new InternalLimit("chunk bytes", 32 << 10, 1);

    /** The maximum number of records in a chunk, which bounds the heap needed to decode tiny records. */
    static final InternalLimit RECORDS_MAX = new InternalLimit("chunk records", 1024, 1);

    private static final int HEADER_BYTES_MAX = 60;

    /**
     * Returns the row key of the chunk that ends at a position.
     *
     * @param log the {@link LogHead#id}
     */
    static Bytes key(long log, long position, boolean expiring) {
        UserDataRows kind = expiring ? UserDataRows.EXPIRING_CHUNK : UserDataRows.LOG_CHUNK;
        return kind.key(UserDataRows.sortable(log), UserDataRows.sortable(position));
    }

    static Bytes key(LogHead log, long position) {
        return key(log.id(), position, log.isExpiring(position));
    }

    /** Returns the row ranges, in order, of the chunks whose last position is at least {@code from} and below {@code to}. */
    static List<KeyRange> ranges(LogHead log, long from, long to) {
        return log.isExpiring(from) || !log.isExpiring(to - 1)
                ? List.of(range(log, from, to))
                : List.of(range(log, from, log.expiringFrom()), range(log, log.expiringFrom(), to));
    }

    private static KeyRange range(LogHead log, long from, long to) {
        return new KeyRange(key(log, from), key(log.id(), to, log.isExpiring(from)));
    }

    /**
     * Reads the chunk that contains a position.
     *
     * @param position a position between the log's first and last positions, inclusive
     */
    static Chunk at(RowTable table, LogHead log, long position) {
        return table.first(range(log, position, log.next()), 1).stream()
                .map(row -> read(table, row.getValue()))
                .filter(chunk -> chunk.first <= position)
                .findFirst()
                .orElseThrow(() -> missing(log.name(), position));
    }

    static FaultException missing(String log, long position) {
        return new FaultException("the store lacks position " + position + " of the log " + log);
    }

    /** Returns the row that stands for a chunk in its index row. */
    static byte[] reference(long lastSequence) {
        return new ByteWriter().writeByte(0).writeVarint(lastSequence).toArray();
    }

    /** Decodes a row, which may be a {@link #reference}. */
    static Chunk read(RowTable table, byte[] row) {
        if (row.length == 0 || row[0] != 0) {
            return decode(row);
        }
        long sequence = ByteReader.parseRow(row, in -> in.readByte() + in.readVarint());
        ChunkIndex index = ChunkIndex.load(table, sequence);
        if (index == null || !index.hasChunk()) {
            throw new FaultException("the store lacks the record with the sequence number " + sequence);
        }
        return decode(index.chunk().unsafeArray());
    }

    static Chunk decode(byte[] row) {
        return ByteReader.parseRow(
                row,
                in -> new Chunk(
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        records(in)));
    }

    /** Decodes a row that has one record. A reader of many short logs would spend most of its time in {@link #decode}. */
    static LogRecord decodeSingle(String log, byte[] row) {
        return ByteReader.parseRow(row, in -> {
            long position = in.readVarint();
            long sequence = in.readVarint();
            in.readVarint();
            in.readVarint();
            long timeMillis = in.readVarint();
            in.readCount();
            ByteBuffer value = in.readSlice();
            return new LogRecord(
                    log,
                    position,
                    sequence,
                    timeMillis,
                    value,
                    in.remaining() == 0 ? Labels.NONE : new Labels(in.readSlice()));
        });
    }

    private static Records records(ByteReader in) {
        int count = in.readCount();
        return Records.unpack(in.readRest(), count);
    }

    byte[] encode() {
        return new ByteWriter(HEADER_BYTES_MAX)
                .writeVarint(first)
                .writeVarint(sequence)
                .writeVarint(previous)
                .writeVarint(offset)
                .writeVarint(timeMillis)
                .writeVarint(records.count())
                .writeRaw(records.packed())
                .writeRaw(records.packedLabels())
                .toArray();
    }

    /** Returns the position after the last record. */
    long next() {
        return first + records.count();
    }

    long lastSequence() {
        return sequence + records.count() - 1;
    }

    long sequenceOf(long position) {
        return sequence + (position - first);
    }

    /** Returns the sequence number of the log's record that precedes a position in this chunk. */
    long sequenceBefore(long position) {
        return position == first ? previous : sequenceOf(position - 1);
    }

    /**
     * Returns the first position in this chunk whose sequence number is above the given number, or {@link #next} if
     * there is none.
     */
    long positionAfter(long other) {
        return first + Math.max(0, Math.min(other, lastSequence()) + 1 - sequence);
    }

    /** Returns the offset after the last record. */
    long nextOffset() {
        return offset + records.bytes();
    }

    /** Returns this chunk without the records before a position, which must be in this chunk. */
    Chunk from(long position) {
        Records before = records.first((int) (position - first), Integer.MAX_VALUE);
        return new Chunk(
                position,
                sequenceOf(position),
                sequenceBefore(position),
                offset + before.bytes(),
                timeMillis,
                records.after(before));
    }

    Chunk with(Records other) {
        return new Chunk(first, sequence, previous, offset, timeMillis, other);
    }
}
