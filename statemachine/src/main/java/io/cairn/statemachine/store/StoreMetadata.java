package io.cairn.statemachine.store;

import io.cairn.statemachine.Position;

/** The state other than keys, as of one entry. Immutable. */
record StoreMetadata(
        Position position, long revision, long compactedRevision, Membership membership, DedupTable origins) {
    /** As etcd: an empty store is at revision 1 and was never compacted. */
    static final StoreMetadata EMPTY = new StoreMetadata(Position.START, 1, -1, Membership.NONE, DedupTable.NONE);

    StoreMetadata at(Position next) {
        return new StoreMetadata(next, revision, compactedRevision, membership, origins);
    }
}
