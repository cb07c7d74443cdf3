package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.KeyValue;
import org.jspecify.annotations.Nullable;

/** The published or pending state that queries and guards read: keys at a revision, and current leases. */
public interface KeyState {
    /** Returns the newest revision that can be read. */
    long revision();

    /** Returns the oldest revision that can be read, or -1 if the history was never compacted. */
    long compactedRevision();

    /**
     * Returns the key-value at a revision, or null if the key was not live then.
     *
     * @param revision a revision from {@link #compactedRevision} to {@link #revision}
     */
    @Nullable
    KeyValue get(Bytes key, long revision);

    /**
     * Returns the current key-value without its value, or null if the key is not live. The cost does not depend on the
     * size of the value.
     */
    @Nullable
    KeyValue withoutValue(Bytes key);

    /** Returns the current key-value, or null if the key is not live. */
    default @Nullable KeyValue current(Bytes key, boolean withValue) {
        return withValue ? get(key, revision()) : withoutValue(key);
    }

    /** Returns a cursor over the live keys of a range at a revision, in ascending order. */
    Cursor cursor(KeyRange range, long revision);

    /** Returns the number of live keys in the range at a revision. */
    long count(KeyRange range, long revision);

    Leases leases();

    /** Iterates over keys, loading values lazily. */
    interface Cursor extends AutoCloseable {
        /** Advances to the next key (initially the first); returns false at the end. */
        boolean next();

        Bytes key();

        KeyValue keyValue();

        /** Returns the current key-value without its value, and avoids looking up the value where possible. */
        default KeyValue withoutValue() {
            return keyValue().withoutValue();
        }

        default KeyValue current(boolean withValue) {
            return withValue ? keyValue() : withoutValue();
        }

        @Override
        void close();
    }
}
