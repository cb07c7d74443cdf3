package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * The access that a role grants to a range of keys.
 *
 * @param end as etcd's range_end, kept as it was given: empty for one key, one zero byte for all keys from the first on
 */
public record Permission(Type type, Bytes key, Bytes end) {
    /** Ordinals are persisted in the log and the store, so only append new constants. */
    public enum Type {
        READ,
        WRITE,
        READWRITE
    }

    /** Whether this permission has exactly the given range, regardless of its type. */
    public boolean hasRange(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && end.equals(otherEnd);
    }
}
