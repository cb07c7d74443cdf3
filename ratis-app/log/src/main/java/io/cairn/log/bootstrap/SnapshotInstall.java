package io.cairn.log.bootstrap;

import io.cairn.log.StartRefusedException;
import io.cairn.log.ratis.RatisLog;
import io.cairn.log.ratis.storage.LogFiles;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Inspection;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only way in which a peer takes on a snapshot: from its leader, as a new member, for a repair, or from a restore.
 * It sets the store, the log and the configuration together, while Ratis is not running. Every start goes through it too,
 * which completes an install that a crash has interrupted.
 *
 * <p>Afterwards the log is empty or contains the store's last entry, a snapshot reaches the log, and Ratis starts with the
 * store's configuration or a later one from the log.
 */
public record SnapshotInstall(DataDirectory directory, Store store, SnapshotStore snapshots) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstall.class);

    /** Takes on the snapshot that a running peer has received, and returns the position that the log continues from. */
    public Position ofReceived() throws IOException {
        Snapshot received = snapshots.adoptIfFinished(directory.incoming());
        CrashPoint.INSTALL_ADOPTED.reached();
        return of(received);
    }

    /** @param snapshot one of {@link #snapshots}; null to keep the store as it is */
    public Position of(@Nullable Snapshot snapshot) throws IOException {
        try {
            return run(snapshot, checkLog());
        } catch (StartRefusedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    CheckedLog checkLog() throws IOException, StartRefusedException {
        long covered = Math.max(store.position().index(), snapshots.newestIndex());
        return CheckedLog.check(directory, files(), covered);
    }

    /** @throws StartRefusedException if the log lacks entries that no snapshot makes up for */
    Position run(@Nullable Snapshot snapshot, CheckedLog log) throws IOException, StartRefusedException {
        LogFiles files = files();
        if (snapshot != null) {
            // The store must never be of a later term than the log.
            files.raiseTerm(Inspection.of(snapshot.files()).state().position().term());
            store.install(snapshot.files());
            CrashPoint.INSTALL_STORED.reached();
        }
        if (files.exists()) {
            requireCommitted(files, log);
            if (!log.leadsTo(store.position())) {
                files.discard(store.position().index());
                CrashPoint.INSTALL_LOG_CUT.reached();
            }
            try (View view = store.view()) {
                files.startFrom(view.configuration(), store.position().index());
            }
            files.sync();
        }
        return snapshotBefore(files.exists() ? files.firstIndex() : 0);
    }

    private LogFiles files() {
        return RatisLog.files(directory.raft(), directory.identity().clusterId());
    }

    private void requireCommitted(LogFiles files, CheckedLog log) throws IOException, StartRefusedException {
        long last = Math.max(log.end(), store.position().index());
        if (files.commitIndex() > last) {
            throw new StartRefusedException("the log ends at " + last + ", but entry " + files.commitIndex()
                    + " was committed here: this peer has lost entries that it acknowledged. " + directory.remedy());
        }
    }

    /**
     * Ratis replays from the newest snapshot, and spins forever if its log starts later than that.
     *
     * @param logStart 0 if the log is empty
     */
    private Position snapshotBefore(long logStart) throws IOException, StartRefusedException {
        Snapshot newest = snapshots.newest();
        Position from = newest == null ? Position.START : newest.lastIncluded();
        long needed = logStart == 0 ? store.position().index() : logStart - 1;
        if (from.index() >= needed) {
            return from;
        }
        if (store.position().index() < needed) {
            throw new StartRefusedException(
                    "the log begins at " + logStart + " but neither a snapshot nor the store, which is at "
                            + store.position().index() + ", reaches it. " + directory.remedy());
        }
        return snapshotOfStore();
    }

    /** The files of a snapshot may hold later entries than its name says, so this is common after an install. */
    private Position snapshotOfStore() throws IOException {
        Position lastIncluded = store.position();
        LOG.info("no snapshot reaches the log: taking one of the store at {}", lastIncluded);
        SnapshotInfo info = new SnapshotInfo(
                lastIncluded,
                store.revision(),
                System.currentTimeMillis(),
                directory.identity().clusterId());
        snapshots.create(info, store::writeCheckpoint, () -> false);
        return lastIncluded;
    }
}
