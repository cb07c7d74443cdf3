package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * A change to one key, as reported to watches.
 *
 * @param kv for a put, the new key-value; for a delete, only the key and the revision of the delete
 */
public record Event(KeyValue kv, boolean deleted) {
    public static Event delete(Bytes key, long revision) {
        return new Event(new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), true);
    }

    public Bytes key() {
        return kv.key();
    }

    /** Returns the revision of the change; events of one revision belong together. */
    public long revision() {
        return kv.modRevision();
    }

    /** Returns whether this change created the key, so that there is no previous value. */
    public boolean isCreation() {
        return !deleted && kv.createRevision() == kv.modRevision();
    }
}
