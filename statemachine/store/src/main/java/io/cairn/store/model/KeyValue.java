package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * A key as it was after one change.
 *
 * @param createRevision revision of the put that last created the key
 * @param modRevision revision of this change
 * @param version number of puts since creation, starting at 1
 * @param lease ID of the attached lease; 0 if none
 */
public record KeyValue(Bytes key, long createRevision, long modRevision, long version, Bytes value, long lease) {
    public KeyValue withoutValue() {
        return new KeyValue(key, createRevision, modRevision, version, Bytes.EMPTY, lease);
    }
}
