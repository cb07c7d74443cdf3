package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A growable buffer for the primitives of Cairn's formats; see {@link ByteReader}. Not thread-safe. */
public class ByteWriter {
    /** The default capacity, which is enough for a small put and its key. */
    private static final int INITIAL_CAPACITY = 256;

    /** The size from which a value is referenced until {@link #toArray}, so that it is copied only once. */
    private static final int SLICE_BYTES_MIN = 2 << 10;

    /** @param at the length of the buffer when the slice was written */
    private record Slice(int at, ByteBuffer bytes) {}

    private List<Slice> slices = List.of();
    private int sliceBytes;
    private byte[] buffer;
    private int length;

    public ByteWriter() {
        this(INITIAL_CAPACITY);
    }

    /**
     * Creates an empty buffer.
     *
     * @param capacity initial size in bytes; output that fills the buffer exactly is returned without a copy
     */
    public ByteWriter(int capacity) {
        buffer = new byte[capacity];
    }

    /** Returns the size that {@link #writeBytes} produces for a value of the given length. */
    public static int sizeOf(int bytes) {
        int size = 1 + bytes;
        for (int rest = bytes >>> 7; rest != 0; rest >>>= 7) {
            size++;
        }
        return size;
    }

    public ByteWriter writeByte(int value) {
        reserve(1);
        buffer[length++] = (byte) value;
        return this;
    }

    /** Writes 1 or 0. */
    public ByteWriter writeFlag(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    /** Writes a number in base 128, least significant group first. A negative number takes 10 bytes. */
    public ByteWriter writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            writeByte((int) (rest & 0x7F | 0x80));
            rest >>>= 7;
        }
        return writeByte((int) rest);
    }

    /** Writes eight bytes, most significant first. */
    public ByteWriter writeFixed64(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** Writes the length as a varint, followed by the bytes. */
    public ByteWriter writeBytes(Bytes bytes) {
        return writeArray(bytes.unsafeArray());
    }

    /** Writes the buffer's remaining bytes without a length prefix. Does not change the buffer's position. The bytes must not change before {@link #toArray}. */
    public ByteWriter writeRaw(ByteBuffer bytes) {
        if (bytes.remaining() >= SLICE_BYTES_MIN && bytes.remaining() > buffer.length - length) {
            slices = slices.isEmpty() ? new ArrayList<>() : slices;
            slices.add(new Slice(length, bytes.slice()));
            sliceBytes = Math.addExact(sliceBytes, bytes.remaining());
            return this;
        }
        reserve(bytes.remaining());
        bytes.get(bytes.position(), buffer, length, bytes.remaining());
        length += bytes.remaining();
        return this;
    }

    public ByteWriter writeText(String text) {
        return writeArray(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the count as a varint, followed by each text. */
    public ByteWriter writeTexts(List<String> texts) {
        writeVarint(texts.size());
        texts.forEach(this::writeText);
        return this;
    }

    private ByteWriter writeArray(byte[] array) {
        writeVarint(array.length);
        if (array.length >= SLICE_BYTES_MIN) {
            return writeRaw(ByteBuffer.wrap(array));
        }
        reserve(array.length);
        System.arraycopy(array, 0, buffer, length, array.length);
        length += array.length;
        return this;
    }

    /** Returns the number of bytes that were written. */
    public long size() {
        return (long) length + sliceBytes;
    }

    /** Returns the bytes that were written. Nothing may be written afterwards. */
    public byte[] toArray() {
        if (slices.isEmpty()) {
            return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
        }
        ByteBuffer all = ByteBuffer.allocate(Math.addExact(length, sliceBytes));
        int from = 0;
        for (Slice slice : slices) {
            all.put(buffer, from, slice.at - from).put(slice.bytes.duplicate());
            from = slice.at;
        }
        return all.put(buffer, from, length - from).array();
    }

    private void reserve(int more) {
        int needed = Math.addExact(length, more);
        if (needed > buffer.length) {
            buffer =
                    Arrays.copyOf(buffer, (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed, 2L * buffer.length)));
        }
    }
}
