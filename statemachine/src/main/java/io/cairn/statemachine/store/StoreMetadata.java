package io.cairn.statemachine.store;

import io.cairn.statemachine.Position;
import io.cairn.statemachine.Versions;

/**
 * The state other than keys, as of one entry. Immutable.
 *
 * @param timeMillis the latest time of any entry, since the epoch; 0 before the first entry with a time
 */
record StoreMetadata(
        Position position,
        long timeMillis,
        long revision,
        long compactedRevision,
        Membership membership,
        DedupTable origins,
        Versions versions) {
    /** As etcd: an empty store is at revision 1 and was never compacted. */
    static final StoreMetadata EMPTY =
            new StoreMetadata(Position.START, 0, 1, -1, Membership.NONE, DedupTable.NONE, Versions.INITIAL);

    StoreMetadata at(Position next) {
        return at(next, timeMillis);
    }

    /** The time never goes back. */
    StoreMetadata at(Position next, long nextMillis) {
        return new StoreMetadata(
                next, Math.max(timeMillis, nextMillis), revision, compactedRevision, membership, origins, versions);
    }

    StoreMetadata withRevisions(long current, long compacted) {
        return new StoreMetadata(position, timeMillis, current, compacted, membership, origins, versions);
    }

    StoreMetadata with(Membership members, DedupTable batches) {
        return new StoreMetadata(position, timeMillis, revision, compactedRevision, members, batches, versions);
    }

    StoreMetadata with(Versions active) {
        return new StoreMetadata(position, timeMillis, revision, compactedRevision, membership, origins, active);
    }
}
