package io.cairn.client;

import com.google.protobuf.ByteString;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.util.Arrays;

/**
 * A range of keys, which is a single key, all keys with a prefix, or an interval. The components use etcd's encoding,
 * so create ranges with the factory methods, for example {@code KeyRange.prefix("config/")}.
 *
 * @param start the first key, or a single zero byte if the range starts with the first key of the store
 * @param end the exclusive end of the range. {@link Bytes#EMPTY} selects only {@code start}, and a single zero byte
 *     means that the range has no end.
 */
public record KeyRange(Bytes start, Bytes end) {
    private static final Bytes ZERO = Bytes.copyOf((byte) 0);

    /** Returns the range that contains only the given key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** Returns the range that contains only the given key. */
    public static KeyRange key(String key) {
        return key(Bytes.utf8(key));
    }

    /** Returns the range of all keys that start with {@code prefix}. An empty prefix selects all keys. */
    public static KeyRange prefix(Bytes prefix) {
        if (prefix.isEmpty()) {
            return all();
        }
        byte[] end = prefix.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return new KeyRange(prefix, Bytes.unsafeWrap(Arrays.copyOf(end, i + 1)));
            }
        }
        return from(prefix);
    }

    /** Returns the range of all keys that start with {@code prefix}. An empty prefix selects all keys. */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.utf8(prefix));
    }

    /** Returns the range of all keys greater than or equal to {@code start}. An empty start selects all keys. */
    public static KeyRange from(Bytes start) {
        return new KeyRange(start.isEmpty() ? ZERO : start, ZERO);
    }

    /**
     * Returns the range from {@code start}, inclusive, to {@code end}, exclusive. The range is empty if {@code end} is
     * not greater than {@code start}. As in etcd, an empty end selects only {@code start}, and a single zero byte means
     * no end.
     */
    public static KeyRange between(Bytes start, Bytes end) {
        return new KeyRange(start, end);
    }

    /**
     * Returns the range from {@code start}, inclusive, to {@code end}, exclusive. The range is empty if {@code end} is
     * not greater than {@code start}. As in etcd, an empty end selects only {@code start}, and a single zero byte means
     * no end.
     */
    public static KeyRange between(String start, String end) {
        return between(Bytes.utf8(start), Bytes.utf8(end));
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(ZERO, ZERO);
    }

    ByteString wireStart() {
        return Wire.toWire(start);
    }

    ByteString wireEnd() {
        return Wire.toWire(end);
    }
}
