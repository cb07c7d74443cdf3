package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads what {@link ByteWriter} wrote. Throws {@link BufferUnderflowException} on truncated input and
 * {@link IllegalArgumentException} on a malformed number. Lengths are checked against the remaining bytes.
 */
public class ByteReader {
    private static final int LONGEST_VARINT = 10;

    private final ByteBuffer buffer;

    /** Reads from the buffer's position to its limit and moves the position. */
    public ByteReader(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    public ByteReader(byte[] array) {
        this(ByteBuffer.wrap(array));
    }

    /**
     * Parses a stored row. This build understands every valid row in the store, so a parse failure means corruption and causes
     * a {@link FaultException}.
     */
    public static <T> T parseRow(byte[] row, Function<ByteReader, T> reader) {
        try {
            return reader.apply(new ByteReader(row));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new FaultException("the store has a malformed row", e);
        }
    }

    /** Reads an unsigned byte, 0 to 255. */
    public int readByte() {
        return buffer.get() & 0xFF;
    }

    public long readVarint() {
        long value = 0;
        int start = buffer.position();
        for (int i = 0; i < LONGEST_VARINT; i++) {
            if (start + i == buffer.limit()) {
                throw new BufferUnderflowException();
            }
            byte next = buffer.get(start + i);
            value |= (next & 0x7FL) << (7 * i);
            if (next >= 0) {
                buffer.position(start + i + 1);
                return value;
            }
        }
        throw new IllegalArgumentException("a number of more than " + LONGEST_VARINT + " bytes");
    }

    /** Reads an element count. Each element takes at least one byte, so it cannot exceed the remaining bytes. */
    public int readCount() {
        long count = readVarint();
        if (count < 0 || count > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) count;
    }

    public long readFixed64() {
        return buffer.getLong();
    }

    public Bytes readBytes() {
        return Bytes.unsafeWrap(readArray());
    }

    /** Like {@link #readBytes}, but shares the bytes with this reader's buffer. */
    public ByteBuffer readSlice() {
        int length = readCount();
        ByteBuffer slice = buffer.slice(buffer.position(), length);
        skip(length);
        return slice;
    }

    /** Reads all remaining bytes, and shares them with this reader's buffer. */
    public ByteBuffer readRest() {
        ByteBuffer rest = buffer.slice();
        skip(rest.remaining());
        return rest;
    }

    public String readText() {
        if (!buffer.hasArray()) {
            return new String(readArray(), StandardCharsets.UTF_8);
        }
        int length = readCount();
        String text =
                new String(buffer.array(), buffer.arrayOffset() + buffer.position(), length, StandardCharsets.UTF_8);
        skip(length);
        return text;
    }

    public List<String> readTexts() {
        return readList(this::readText);
    }

    /** Reads a count, then that many elements. */
    public <T> List<T> readList(Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            list.add(element.get());
        }
        return list;
    }

    private byte[] readArray() {
        byte[] array = new byte[readCount()];
        buffer.get(array);
        return array;
    }

    public void skip(int bytes) {
        if (bytes < 0 || bytes > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        buffer.position(buffer.position() + bytes);
    }

    public int remaining() {
        return buffer.remaining();
    }
}
