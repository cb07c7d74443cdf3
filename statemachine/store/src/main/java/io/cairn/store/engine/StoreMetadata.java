package io.cairn.store.engine;

import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterRules;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Versions;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.SpareTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state other than keys, as of one entry. Immutable.
 *
 * @param timeMillis the latest time of any entry, since the epoch; 0 before the first entry with commands
 * @param checksum see {@link RunningChecksum}
 */
public record StoreMetadata(
        EntryId lastEntry,
        long timeMillis,
        long revision,
        long compactedRevision,
        ClusterMetadata clusterMetadata,
        DedupTable origins,
        Versions versions,
        int checksum)
        implements ClusterState {
    /** The metadata of an empty store, which, as in etcd, is at revision 1 and was never compacted. */
    public static final StoreMetadata EMPTY =
            new StoreMetadata(EntryId.START, 0, 1, -1, ClusterMetadata.NONE, DedupTable.NONE, Versions.INITIAL, 0);

    public StoreMetadata at(EntryId next) {
        return at(next, timeMillis);
    }

    /** Returns this metadata with the ID and time of another entry, except that the time never decreases. */
    public StoreMetadata at(EntryId next, long nextMillis) {
        return new StoreMetadata(
                next,
                Math.max(timeMillis, nextMillis),
                revision,
                compactedRevision,
                clusterMetadata,
                origins,
                versions,
                checksum);
    }

    public StoreMetadata withRevisions(long current, long compacted) {
        return new StoreMetadata(
                lastEntry, timeMillis, current, compacted, clusterMetadata, origins, versions, checksum);
    }

    public StoreMetadata with(ClusterMetadata members, DedupTable batches) {
        return new StoreMetadata(
                lastEntry, timeMillis, revision, compactedRevision, members, batches, versions, checksum);
    }

    public StoreMetadata with(Versions active) {
        return new StoreMetadata(
                lastEntry, timeMillis, revision, compactedRevision, clusterMetadata, origins, active, checksum);
    }

    public StoreMetadata withChecksum(int next) {
        return new StoreMetadata(
                lastEntry, timeMillis, revision, compactedRevision, clusterMetadata, origins, versions, next);
    }

    @Override
    public Configuration configuration() {
        return clusterMetadata.configuration();
    }

    @Override
    public List<Member> members() {
        return clusterMetadata.allMembers();
    }

    @Override
    public List<Invitation> invitations() {
        return clusterMetadata.invitations();
    }

    @Override
    public Outcome.@Nullable Reason rejection(ClusterCommand command) {
        return ClusterRules.rejection(clusterMetadata, command);
    }

    @Override
    public List<Alarm> alarms() {
        return clusterMetadata.alarms();
    }

    @Override
    public List<BackupStatus> backups() {
        return clusterMetadata.backups();
    }

    @Override
    public SpareTable spareTable() {
        return clusterMetadata.spareTable();
    }

    @Override
    public @Nullable DedupEntry dedupEntry(long id) {
        return origins.row(id);
    }
}
