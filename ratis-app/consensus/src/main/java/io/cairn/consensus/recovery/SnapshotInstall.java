package io.cairn.consensus.recovery;

import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.offline.Inspection;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs a snapshot. A peer uses this class for every install, whether it catches up with its leader, joins as a new
 * member, repairs its store or starts from a restore. The install sets the store, the Raft log and the configuration
 * together, while Ratis is not running. Every startup also runs it, which completes an install that a crash has
 * interrupted.
 *
 * <p>Afterwards the Raft log is empty or contains the store's last entry, there is no gap between a snapshot and the
 * Raft log, and Ratis starts with the store's configuration or a later one from the Raft log.
 */
public record SnapshotInstall(DataDirectory directory, ReplicatedState store, SnapshotStore snapshots) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstall.class);

    /**
     * Installs the snapshot that a running peer has received, and returns the entry that the Raft log continues from.
     */
    public EntryId ofReceived() throws IOException {
        Snapshot received = snapshots.installIfFinished(directory.incoming());
        CrashPoint.INSTALL_PUBLISHED.reached();
        return of(received);
    }

    /**
     * Installs a snapshot on a running peer, and returns the entry that the Raft log continues from.
     *
     * @param snapshot one of {@link #snapshots}, whose checksums have been verified; null to keep the store as it is
     */
    public EntryId of(@Nullable Snapshot snapshot) throws IOException {
        RaftLogFiles files = files();
        // A running peer knows where its open segment ends, because its synced index is exact.
        List<Segment> purgeable = snapshot == null
                ? List.of()
                : files.segmentsBefore(snapshot.lastIncluded().index(), files.syncedIndex());
        try {
            return run(snapshot, checkRaftLog(purgeable));
        } catch (StartRefusedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Checks the Raft log at startup. The store can replace a corrupt segment, and so can an intact snapshot that is
     * ahead of it, such as one that was received just before a crash. The end of the open segment is unknown, because the
     * synced index may predate a power loss.
     */
    CheckedRaftLog checkRaftLog() throws IOException, StartRefusedException {
        long stored = store.lastEntry().index();
        try {
            return checkRaftLog(files().segmentsBefore(stored, 0));
        } catch (StartRefusedException corrupt) {
            // The snapshot is verified only now, because that reads all of it.
            Snapshot newest = snapshots.newest();
            if (newest == null || newest.lastIncluded().index() <= stored || !StoreRepair.isIntact(snapshots, newest)) {
                throw corrupt;
            }
            return checkRaftLog(files().segmentsBefore(newest.lastIncluded().index(), 0));
        }
    }

    private CheckedRaftLog checkRaftLog(List<Segment> purgeable) throws IOException, StartRefusedException {
        long covered = Math.max(store.lastEntry().index(), snapshots.newestIndex());
        return CheckedRaftLog.check(directory, files(), covered, purgeable);
    }

    /**
     * Installs the snapshot, if there is one, and aligns the Raft log with the store. Returns the entry to replay from.
     *
     * @throws StartRefusedException if the Raft log lacks entries that no snapshot covers
     */
    EntryId run(@Nullable Snapshot snapshot, CheckedRaftLog raftLog) throws IOException, StartRefusedException {
        RaftLogFiles files = files();
        if (snapshot != null) {
            // The store must never have a later term than the Raft log.
            files.raiseTerm(Inspection.of(snapshot.files()).state().lastEntry().term());
            store.install(snapshot.files());
            CrashPoint.INSTALL_STORED.reached();
        }
        if (files.exists()) {
            requireAcknowledged(files, raftLog);
            if (!raftLog.leadsTo(store.lastEntry())) {
                files.discard(store.lastEntry().index());
                CrashPoint.INSTALL_LOG_CUT.reached();
            }
            files.startFrom(store.cluster().configuration(), store.lastEntry().index());
        }
        return snapshotBefore(files.exists() ? files.firstIndex() : 0);
    }

    private RaftLogFiles files() {
        return RatisLog.files(directory.raft(), directory.identity().clusterId());
    }

    private void requireAcknowledged(RaftLogFiles files, CheckedRaftLog raftLog)
            throws IOException, StartRefusedException {
        String lost = files.lostEntries(raftLog.contents(), store.lastEntry().index());
        if (lost != null) {
            throw new StartRefusedException(lost + ". " + directory.remedy());
        }
    }

    /**
     * Returns the entry to replay from, and takes a snapshot if necessary. Ratis replays from the newest snapshot, and
     * spins forever if the Raft log starts later than that.
     *
     * @param raftLogStart the first index of the Raft log; 0 if the Raft log is empty
     */
    private EntryId snapshotBefore(long raftLogStart) throws IOException, StartRefusedException {
        Snapshot newest = snapshots.newest();
        EntryId from = newest == null ? EntryId.START : newest.lastIncluded();
        long needed = raftLogStart == 0 ? store.lastEntry().index() : raftLogStart - 1;
        if (from.index() >= needed) {
            return from;
        }
        if (store.lastEntry().index() < needed) {
            throw new StartRefusedException(
                    "the Raft log begins at " + raftLogStart + " but neither a snapshot nor the store, which is at "
                            + store.lastEntry().index() + ", covers all earlier entries. " + directory.remedy());
        }
        return snapshotOfStore();
    }

    /**
     * Takes a snapshot of the store. This is often needed after an install, because the files of the installed snapshot
     * may hold later entries than its name indicates.
     */
    private EntryId snapshotOfStore() throws IOException {
        EntryId lastIncluded = store.lastEntry();
        LOG.info("no snapshot covers the entries before the Raft log; taking a snapshot at {}", lastIncluded);
        SnapshotInfo info = new SnapshotInfo(
                lastIncluded.term(),
                lastIncluded.index(),
                store.cluster().revision(),
                System.currentTimeMillis(),
                directory.identity().clusterId());
        snapshots.take(info, checkpoint -> store.updateCheckpoint(checkpoint, lastIncluded), () -> false);
        return lastIncluded;
    }
}
