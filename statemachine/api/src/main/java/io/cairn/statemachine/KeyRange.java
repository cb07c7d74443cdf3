package io.cairn.statemachine;

import io.cairn.common.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A contiguous range of keys, following etcd's convention for {@code range_end}.
 *
 * @param start the first key
 * @param end the exclusive end, or null if the range is unbounded. The range is empty unless the end is greater than
 *     the start.
 */
public record KeyRange(Bytes start, @Nullable Bytes end) {
    private static final Bytes OPEN_END = Bytes.unsafeWrap(new byte[] {0});

    /**
     * Creates a range from etcd's encoding. If {@code rangeEnd} is empty, the range contains only {@code key}. If
     * {@code rangeEnd} is a single zero byte, the range contains all keys from {@code key} on. Otherwise it is the
     * half-open range from {@code key} to {@code rangeEnd}.
     */
    public static KeyRange of(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return single(key);
        }
        return new KeyRange(key, rangeEnd.equals(OPEN_END) ? null : rangeEnd);
    }

    /** Returns the range that contains only the given key. */
    public static KeyRange single(Bytes key) {
        return new KeyRange(key, key.next());
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(Bytes.EMPTY, null);
    }

    /** Returns the range of all keys with the given prefix. */
    public static KeyRange prefix(Bytes prefix) {
        byte[] end = prefix.unsafeArray().clone();
        for (int last = end.length - 1; last >= 0; last--) {
            if (++end[last] != 0) {
                return new KeyRange(prefix, Bytes.unsafeWrap(Arrays.copyOf(end, last + 1)));
            }
        }
        return new KeyRange(prefix, null);
    }

    /** Returns whether the key is within this range. */
    public boolean contains(Bytes key) {
        return start.compareTo(key) <= 0 && (end == null || key.compareTo(end) < 0);
    }

    /** Returns whether the range cannot contain any key, because its end is not greater than its start. */
    public boolean isEmpty() {
        return end != null && end.compareTo(start) <= 0;
    }

    /** Returns whether the range contains exactly one key, which is its start. */
    public boolean isSingle() {
        return end != null
                && end.length() == start.length() + 1
                && end.unsafeArray()[start.length()] == 0
                && end.startsWith(start);
    }
}
