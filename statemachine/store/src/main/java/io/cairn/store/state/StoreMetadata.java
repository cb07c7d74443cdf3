package io.cairn.store.state;

import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.engine.AppliedRow;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.Versions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state other than keys, as of one entry. Immutable.
 *
 * @param timeMillis the latest time of any entry, since the epoch; 0 before the first entry with commands
 * @param checksum see {@code RunningChecksum}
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
    public static final StoreMetadata EMPTY = of(AppliedRow.EMPTY);

    static StoreMetadata of(AppliedRow row) {
        return new StoreMetadata(
                row.lastEntry(),
                row.timeMillis(),
                row.revision(),
                row.compactedRevision(),
                ClusterMetadata.NONE,
                DedupTable.NONE,
                Versions.INITIAL,
                row.checksum());
    }

    AppliedRow applied() {
        return new AppliedRow(lastEntry, revision, compactedRevision, timeMillis, checksum);
    }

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
    public Outcome.@Nullable Reason rejection(MemberCommand command) {
        return command.rejection(clusterMetadata);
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
