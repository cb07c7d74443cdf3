package io.cairn.statemachine.store;

import io.cairn.statemachine.Position;
import io.cairn.statemachine.Versions;

/**
 * The state other than keys, as of one entry. Immutable.
 *
 * @param timeMillis the latest time of any entry, since the epoch; 0 before the first entry with commands
 * @param checksum see {@link RunningChecksum}
 */
record StoreMetadata(
        Position position,
        long timeMillis,
        long revision,
        long compactedRevision,
        Membership membership,
        DedupTable origins,
        Versions versions,
        int checksum) {
    /** As etcd: an empty store is at revision 1 and was never compacted. */
    static final StoreMetadata EMPTY =
            new StoreMetadata(Position.START, 0, 1, -1, Membership.NONE, DedupTable.NONE, Versions.INITIAL, 0);

    StoreMetadata at(Position next) {
        return at(next, timeMillis);
    }

    /** The time never goes back. */
    StoreMetadata at(Position next, long nextMillis) {
        return new StoreMetadata(
                next,
                Math.max(timeMillis, nextMillis),
                revision,
                compactedRevision,
                membership,
                origins,
                versions,
                checksum);
    }

    StoreMetadata withRevisions(long current, long compacted) {
        return new StoreMetadata(position, timeMillis, current, compacted, membership, origins, versions, checksum);
    }

    StoreMetadata with(Membership members, DedupTable batches) {
        return new StoreMetadata(
                position, timeMillis, revision, compactedRevision, members, batches, versions, checksum);
    }

    StoreMetadata with(Versions active) {
        return new StoreMetadata(
                position, timeMillis, revision, compactedRevision, membership, origins, active, checksum);
    }

    StoreMetadata withChecksum(int next) {
        return new StoreMetadata(
                position, timeMillis, revision, compactedRevision, membership, origins, versions, next);
    }
}
