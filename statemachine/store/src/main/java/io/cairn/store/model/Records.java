package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * Consecutive records, each prefixed with its length. The records keep this encoding from the peer that receives an
 * append to the row that stores them. They share the buffer that they were read from, so applying an append never
 * copies records individually.
 */
public final class Records implements Iterable<Bytes> {
    private final int count;
    private final int valueBytes;

    /** The encoded records. The buffer's position and limit never change. */
    private final ByteBuffer packed;

    private Records(int count, int valueBytes, ByteBuffer packed) {
        this.count = count;
        this.valueBytes = valueBytes;
        this.packed = packed;
    }

    /** Copies the records. */
    public static Records of(List<Bytes> records) {
        return copyOf(records.stream()
                .map(record -> ByteBuffer.wrap(record.unsafeArray()))
                .toList());
    }

    /** Copies the remaining bytes of each buffer as one record. */
    public static Records copyOf(List<ByteBuffer> records) {
        int size = 0;
        int valueBytes = 0;
        for (ByteBuffer record : records) {
            size += ByteWriter.sizeOf(record.remaining());
            valueBytes += record.remaining();
        }
        ByteWriter out = new ByteWriter(size);
        records.forEach(record -> out.writeVarint(record.remaining()).writeRaw(record));
        return new Records(records.size(), valueBytes, ByteBuffer.wrap(out.toArray()));
    }

    /**
     * Wraps the buffer's remaining bytes without copying them. Propagates the exceptions of {@link ByteReader} if the
     * bytes are malformed.
     */
    public static Records unpack(ByteBuffer packed) {
        return first(packed.slice(), Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /**
     * Returns as many of the first records as the limits allow, but at least one record if {@code countMax} is
     * positive.
     */
    public Records first(int countMax, int valueBytesMax) {
        return countMax >= count && valueBytesMax >= valueBytes ? this : first(packed, countMax, valueBytesMax);
    }

    private static Records first(ByteBuffer packed, int countMax, int valueBytesMax) {
        ByteReader in = new ByteReader(packed.duplicate());
        int count = 0;
        int valueBytes = 0;
        int size = 0;
        while (count < countMax && in.remaining() > 0) {
            int length = in.readCount();
            if (count > 0 && length > valueBytesMax - valueBytes) {
                break;
            }
            in.skip(length);
            count++;
            valueBytes += length;
            size = packed.limit() - in.remaining();
        }
        return new Records(count, valueBytes, packed.slice(0, size));
    }

    /** Returns the remaining records after the given result of {@link #first}. */
    public Records after(Records first) {
        return new Records(
                count - first.count, valueBytes - first.valueBytes, packed.slice(first.size(), size() - first.size()));
    }

    public int count() {
        return count;
    }

    /** Returns the sum of the records' lengths. */
    public int valueBytes() {
        return valueBytes;
    }

    /** Returns the encoded size in bytes, including the length prefixes. */
    public int size() {
        return packed.limit();
    }

    /** Returns the encoded records, each prefixed with its length. */
    public ByteBuffer packed() {
        return packed.asReadOnlyBuffer();
    }

    /** Returns a reader of the encoded records, whose slices share their bytes. */
    public ByteReader reader() {
        return new ByteReader(packed.duplicate());
    }

    /** Returns an iterator that copies each record when it reaches that record. */
    @Override
    public Iterator<Bytes> iterator() {
        ByteReader in = reader();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return in.remaining() > 0;
            }

            @Override
            public Bytes next() {
                return in.readBytes();
            }
        };
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Records records && packed.equals(records.packed);
    }

    @Override
    public int hashCode() {
        return packed.hashCode();
    }

    @Override
    public String toString() {
        return count + " records";
    }
}
