package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.nio.ByteBuffer;

/**
 * A range of the store's rows that was hashed. A position is the ordinal of a column family, followed by a row's key.
 *
 * @param from the position of the first row; empty at the start of the store
 * @param next the position at which the next part begins; empty at the end of the store
 * @param bytes the size of the hashed rows, which is equal on all peers
 */
public record StatePart(int hash, Bytes from, Bytes next, long bytes) {
    public static Bytes position(int family, byte[] key) {
        return Bytes.unsafeWrap(
                ByteBuffer.allocate(1 + key.length).put((byte) family).put(key).array());
    }

    public boolean isLast() {
        return next.length() == 0;
    }

    public boolean isWholeStore() {
        return from.length() == 0 && isLast();
    }

    public boolean includes(Bytes position) {
        return position.compareTo(from) >= 0 && (isLast() || position.compareTo(next) < 0);
    }
}
