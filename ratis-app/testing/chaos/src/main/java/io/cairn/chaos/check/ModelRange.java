package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/**
 * A request's key range, in etcd's encoding.
 *
 * @param end the exclusive end, or empty for a single key, or a single zero byte for no upper bound
 */
record ModelRange(ByteString from, ByteString end) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    static final ModelRange EVERYTHING = new ModelRange(ZERO, ZERO);

    boolean isOneKey() {
        return end.isEmpty();
    }

    boolean isOpen() {
        return end.equals(ZERO);
    }

    boolean isEverything() {
        return isOpen() && (from.isEmpty() || from.equals(ZERO));
    }

    boolean contains(ByteString key) {
        if (isOneKey()) {
            return key.equals(from);
        }
        return ORDER.compare(from, key) <= 0 && (isOpen() || ORDER.compare(key, end) < 0);
    }
}
