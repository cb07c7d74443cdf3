package io.cairn.log.bootstrap;

import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.StoreRepair.RemoteSnapshots;
import io.cairn.log.ratis.RatisLog;
import io.cairn.log.ratis.storage.LogFiles;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory's store, snapshots and log, reconciled before the log starts. Ratis replays from the newest snapshot
 * and spins forever if its log starts later than that.
 *
 * @param from position of the snapshot to replay from
 */
public record OpenedState(Store store, SnapshotStore snapshots, Position from) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenedState.class);

    /** @throws StartRefusedException if the disk has lost state that other peers may rely on */
    public static OpenedState open(
            DataDirectory directory, StoreOptions options, int keepSnapshots, RemoteSnapshots others)
            throws StartRefusedException {
        try {
            directory.discardInterruptedFounding();
            SnapshotStore snapshots = SnapshotStore.open(directory.snapshots(), keepSnapshots);
            Snapshot received = snapshots.adoptIfFinished(directory.incoming());
            if (received != null) {
                // The log may have been purged up to it already; the store was not opened from it yet.
                LOG.warn(
                        "a snapshot was received but not installed before the last shutdown: {}",
                        received.lastIncluded());
            }
            snapshots.problems().forEach(p -> LOG.error("a snapshot was set aside: {}", p.getMessage()));
            StoreRepair repair = new StoreRepair(directory, snapshots, others, options);
            Store store = repair.open();
            try {
                return reconcile(directory, store, snapshots, repair);
            } catch (IOException | StartRefusedException | RuntimeException | Error e) {
                store.close();
                throw e;
            }
        } catch (IOException | FaultException e) {
            throw directory.unreadable(e);
        }
    }

    private static OpenedState reconcile(
            DataDirectory directory, Store store, SnapshotStore snapshots, StoreRepair repair)
            throws IOException, StartRefusedException {
        Identity identity = directory.identity();
        if (identity.phase() == Identity.Phase.NEW || identity.phase() == Identity.Phase.SEEDED) {
            return new OpenedState(store, snapshots, Position.START);
        }
        LogFiles files = RatisLog.files(directory.raft(), identity.clusterId());
        repairHardState(directory, store, files);
        Snapshot newest = snapshots.newest();
        requireLogIntact(directory, store, files, newest);
        long snapshotIndex = newest == null ? 0 : newest.lastIncluded().index();
        CheckedLog log =
                CheckedLog.check(directory, files, Math.max(store.position().index(), snapshotIndex));
        if (Files.exists(directory.damagedStore()) || store.position().index() < snapshotIndex) {
            repair.catchUp(store, files);
            newest = snapshots.newest();
        }
        Position from = newest == null ? Position.START : newest.lastIncluded();
        if (!log.leadsTo(from) && files.exists()) {
            files.discard(from.index());
        }
        long logStart = files.exists() ? files.firstIndex() : 0;
        repairConfiguration(identity, store, files);
        boolean gap = logStart > from.index() + 1
                || (logStart == 0 && store.position().index() > from.index());
        Position start = gap ? bridge(directory, store, snapshots, logStart) : from;
        if (!log.leadsTo(start) && files.exists()) {
            // The store can be far ahead of a log whose peer died in an install.
            files.discard(start.index());
        }
        return new OpenedState(store, snapshots, start);
    }

    /** Whether the store is freshly restored, with no election since. The first election will be for term 1. */
    private static boolean isRestored(Store store, LogFiles files, @Nullable Snapshot newest) throws IOException {
        return newest != null
                && newest.lastIncluded().equals(store.position())
                && store.position().term() == 1
                && files.exists()
                && files.term() == 0
                && files.firstIndex() == 0;
    }

    private static void repairHardState(DataDirectory directory, Store store, LogFiles files)
            throws StartRefusedException {
        try {
            files.repairHardState(store.position().term());
        } catch (IOException e) {
            throw new StartRefusedException(
                    e.getMessage() + ": this peer's term and vote are unknown. " + directory.remedy(), e);
        }
    }

    private static void repairConfiguration(Identity identity, Store store, LogFiles files) throws IOException {
        try (View view = store.view()) {
            Configuration applied = view.configuration();
            boolean early = identity.joins() && !applied.includes(identity.id());
            files.repairConfiguration(
                    early ? Configuration.EMPTY : applied, store.position().index());
        }
    }

    private static void requireLogIntact(
            DataDirectory directory, Store store, LogFiles files, @Nullable Snapshot newest)
            throws IOException, StartRefusedException {
        Identity identity = directory.identity();
        // A restored store is ahead of its log, which no other peer relies on yet.
        if (identity.phase() == Identity.Phase.RESTORED || isRestored(store, files, newest)) {
            return;
        }
        // A peer that applied entries had a log, even if it crashed before recording that it had started.
        boolean hasJoined = identity.phase() == Identity.Phase.STARTED
                || identity.phase() == Identity.Phase.LISTED
                || store.position().index() > 0;
        if (hasJoined && !files.exists()) {
            throw new StartRefusedException(
                    "the log of this peer is missing but its identity is not: it has lost its votes and acknowledged entries. "
                            + directory.remedy());
        }
        if (files.exists() && files.term() < store.position().term()) {
            throw new StartRefusedException("the log knows term " + files.term() + " but the store has term "
                    + store.position().term() + ": the log is older than the store. " + directory.remedy());
        }
    }

    /** Snapshots the live store to close the gap between the existing snapshots and the log. */
    private static Position bridge(DataDirectory directory, Store store, SnapshotStore snapshots, long logStart)
            throws IOException, StartRefusedException {
        Position lastIncluded = store.position();
        if (lastIncluded.index() < logStart - 1) {
            throw new StartRefusedException(
                    "the log begins at " + logStart + " but neither a snapshot nor the store, which is at "
                            + lastIncluded.index() + ", reaches it. " + directory.remedy());
        }
        long revision;
        try (View view = store.view()) {
            revision = view.revision();
        }
        LOG.warn(
                "no snapshot reaches the log, which begins at {}: taking one of the live store at {}",
                logStart,
                lastIncluded);
        snapshots.create(
                new SnapshotInfo(
                        lastIncluded,
                        revision,
                        System.currentTimeMillis(),
                        directory.identity().clusterId()),
                store::writeCheckpoint,
                () -> false);
        return lastIncluded;
    }
}
