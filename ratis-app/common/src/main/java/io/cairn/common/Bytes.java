package io.cairn.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable byte string, such as a key, a value or a command. Byte strings sort in unsigned lexicographic order,
 * like etcd's keys. Thread-safe.
 *
 * <pre>{@code
 * Bytes key = Bytes.utf8("config/limit");
 * boolean isConfig = key.startsWith(Bytes.utf8("config/"));
 * String text = key.text();
 * }</pre>
 *
 * <p>Only {@link #unsafeWrap} and {@link #unsafeArray} share an array with their caller, which avoids copying a large
 * value. Modifying such an array corrupts the value. In a state machine, it also makes the peers diverge.
 */
public final class Bytes implements Comparable<Bytes> {
    /** The byte string of length 0. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Encodes the text as UTF-8. This is the inverse of {@link #text()}. */
    public static Bytes utf8(String text) {
        return unsafeWrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a byte string from a copy of the bytes. This is the inverse of {@link #toByteArray()}. */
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

    /** Returns a read-only view of the bytes, without copying them. */
    public ByteBuffer asReadOnlyBuffer() {
        return ByteBuffer.wrap(array).asReadOnlyBuffer();
    }

    /** Returns the backing array without copying it. The caller must never modify the array. */
    public byte[] unsafeArray() {
        return array;
    }

    /** Returns the number of bytes. */
    public int length() {
        return array.length;
    }

    /** Returns whether the length is 0. */
    public boolean isEmpty() {
        return array.length == 0;
    }

    /** Returns the smallest byte string that is greater than this one, which is this string followed by a zero byte. */
    public Bytes next() {
        return unsafeWrap(Arrays.copyOf(array, array.length + 1));
    }

    /** Returns whether this byte string begins with {@code prefix}. */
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
     * Returns the bytes as text if they are all printable ASCII, and otherwise as {@code 0x} followed by hexadecimal
     * digits. The result is meant for log messages, not for parsing. To decode text, use {@link #text()}.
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
