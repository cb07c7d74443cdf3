package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * The access that a role grants to a range of keys.
 *
 * @param end etcd's range_end, as it was given: empty for a single key, one zero byte for all keys from {@code key} on
 */
public record Permission(Type type, Bytes key, Bytes end) {
    /** Ordinals are persisted in the Raft log and the store, so only append new constants. */
    public enum Type {
        READ,
        WRITE,
        READWRITE
    }

    /** Returns whether this permission has exactly the given range, regardless of its type. */
    public boolean hasRange(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && end.equals(otherEnd);
    }
}
