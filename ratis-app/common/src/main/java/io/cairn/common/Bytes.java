package io.cairn.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable byte string: a key, a value or a command. Sorts in unsigned lexicographic order, like etcd's keys.
 * Thread-safe.
 *
 * <p>Only the two methods whose names begin with {@code unsafe} share an array with their caller. They save a copy of
 * a large value; writing to that array corrupts the value, and in a state machine makes the peers diverge.
 */
public final class Bytes implements Comparable<Bytes> {
    /** The byte string of length 0. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Encodes the text as UTF-8; the inverse of {@link #text()}. */
    public static Bytes utf8(String text) {
        return unsafeWrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Copies the bytes; the inverse of {@link #toByteArray()}. */
    public static Bytes copyOf(byte... bytes) {
        return unsafeWrap(bytes.clone());
    }

    /** Takes ownership of the array without copying it. The caller must never modify it again. */
    public static Bytes unsafeWrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    /** Decodes the bytes as UTF-8, with the replacement character for malformed input. */
    public String text() {
        return new String(array, StandardCharsets.UTF_8);
    }

    /** Copies the bytes to a new array. */
    public byte[] toByteArray() {
        return array.clone();
    }

    /** A read-only view of the bytes, without a copy. */
    public ByteBuffer asReadOnlyBuffer() {
        return ByteBuffer.wrap(array).asReadOnlyBuffer();
    }

    /** The backing array, without a copy. The caller must never modify it. */
    public byte[] unsafeArray() {
        return array;
    }

    /** The number of bytes. */
    public int length() {
        return array.length;
    }

    /** Whether the length is 0. */
    public boolean isEmpty() {
        return array.length == 0;
    }

    /** The smallest byte string greater than this one. */
    public Bytes next() {
        return unsafeWrap(Arrays.copyOf(array, array.length + 1));
    }

    /** Whether this begins with {@code prefix}. */
    public boolean startsWith(Bytes prefix) {
        return array.length >= prefix.array.length
                && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    /**
     * The text if it is printable ASCII, otherwise {@code 0x} and hexadecimal digits. For log messages, not for
     * parsing.
     */
    @Override
    public String toString() {
        for (byte b : array) {
            if (b < 0x20 || b > 0x7e) {
                return "0x" + HexFormat.of().formatHex(array);
            }
        }
        return new String(array, StandardCharsets.US_ASCII);
    }
}
