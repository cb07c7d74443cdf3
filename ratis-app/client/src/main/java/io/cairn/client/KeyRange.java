package io.cairn.client;

import com.google.protobuf.ByteString;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.util.Arrays;

/**
 * A range of keys: a single key, all keys with a prefix, or an interval. Use the factory methods; the components are in
 * etcd's encoding.
 *
 * @param start the first key; a single zero byte if the range starts with the first key of the store
 * @param end the end, exclusive; {@link Bytes#EMPTY} for just {@code start}, a single zero byte for no end
 */
public record KeyRange(Bytes start, Bytes end) {
    private static final Bytes ZERO = Bytes.copyOf((byte) 0);

    /** A single key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** A single key. */
    public static KeyRange key(String key) {
        return key(Bytes.utf8(key));
    }

    /** Every key that starts with {@code prefix}; all keys if it is empty. */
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

    /** Every key that starts with {@code prefix}; all keys if it is empty. */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.utf8(prefix));
    }

    /** Every key from {@code start} on; all keys if it is empty. */
    public static KeyRange from(Bytes start) {
        return new KeyRange(start.isEmpty() ? ZERO : start, ZERO);
    }

    /** The keys from {@code start} to {@code end}, exclusive; none if {@code end} is not greater than {@code start}. */
    public static KeyRange between(Bytes start, Bytes end) {
        return new KeyRange(start, end);
    }

    /** The keys from {@code start} to {@code end}, exclusive; none if {@code end} is not greater than {@code start}. */
    public static KeyRange between(String start, String end) {
        return between(Bytes.utf8(start), Bytes.utf8(end));
    }

    /** All keys. */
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
