package io.cairn.consensus.recovery;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.recovery.StoreRepair.RemoteSnapshots;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory's store, snapshots and Raft log, reconciled before the Raft log starts.
 *
 * @param from the last entry of the snapshot to replay from
 */
public record OpenedState(ReplicatedState store, SnapshotStore snapshots, EntryId from) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenedState.class);

    /**
     * Opens the store and the snapshots, repairs them if necessary, and validates the Raft log.
     *
     * @throws StartRefusedException if the disk has lost state that other peers may rely on
     */
    public static OpenedState open(
            DataDirectory directory, ReplicatedState.Factory states, int keepSnapshots, RemoteSnapshots others)
            throws StartRefusedException {
        try {
            directory.discardInterruptedBootstrap();
            SnapshotStore snapshots = SnapshotStore.open(directory.snapshots(), keepSnapshots);
            Snapshot received = snapshots.installIfFinished(directory.incoming());
            if (received != null) {

                LOG.warn(
                        "a snapshot was received but not installed before the last shutdown: {}",
                        received.lastIncluded());
            }
            snapshots.problems().forEach(p -> LOG.error("a snapshot was set aside: {}", p.getMessage()));
            StoreRepair repair = new StoreRepair(directory, snapshots, others, states);
            ReplicatedState store = repair.open();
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
            DataDirectory directory, ReplicatedState store, SnapshotStore snapshots, StoreRepair repair)
            throws IOException, StartRefusedException {
        Identity identity = directory.identity();
        if (identity.phase() == Identity.Phase.NEW || identity.phase() == Identity.Phase.SEEDED) {
            return new OpenedState(store, snapshots, EntryId.START);
        }
        RaftLogFiles files = RatisLog.files(directory.raft(), identity.clusterId());
        recoverHardState(directory, store, files);
        Snapshot newest = snapshots.newest();
        requireRaftLogIntact(directory, store, files, newest);
        SnapshotInstall install = new SnapshotInstall(directory, store, snapshots);
        CheckedRaftLog raftLog = install.checkRaftLog();
        if (!Files.exists(directory.corruptStore()) && store.lastEntry().index() >= snapshots.newestIndex()) {
            return new OpenedState(store, snapshots, install.run(null, raftLog));
        }
        EntryId from = install.run(repair.source(store, files), raftLog);
        repair.finish();
        return new OpenedState(store, snapshots, from);
    }

    /** Returns whether the store is freshly restored, with no election since. The first election will be for term 1. */
    private static boolean isRestored(ReplicatedState store, RaftLogFiles files, @Nullable Snapshot newest)
            throws IOException {
        return newest != null
                && newest.lastIncluded().equals(store.lastEntry())
                && store.lastEntry().term() == 1
                && files.exists()
                && files.term() == 0
                && files.firstIndex() == 0;
    }

    private static void recoverHardState(DataDirectory directory, ReplicatedState store, RaftLogFiles files)
            throws StartRefusedException {
        try {
            files.recoverHardState(store.lastEntry().term());
        } catch (IOException e) {
            throw new StartRefusedException(
                    e.getMessage() + ": this peer's term and vote are unknown. " + directory.remedy(), e);
        }
    }

    private static void requireRaftLogIntact(
            DataDirectory directory, ReplicatedState store, RaftLogFiles files, @Nullable Snapshot newest)
            throws IOException, StartRefusedException {
        Identity identity = directory.identity();
        // A restored store is ahead of its Raft log, which no other peer relies on yet.
        if (identity.phase() == Identity.Phase.RESTORED || isRestored(store, files, newest)) {
            return;
        }
        // A peer that applied entries had a Raft log, even if it crashed before recording that it had started.
        boolean hasJoined = identity.phase() == Identity.Phase.STARTED
                || identity.phase() == Identity.Phase.LISTED
                || store.lastEntry().index() > 0;
        if (hasJoined && !files.exists()) {
            throw new StartRefusedException(
                    "the Raft log of this peer is missing, although it has joined a cluster: it has lost its votes and"
                            + " acknowledged entries. "
                            + directory.remedy());
        }
        if (files.exists() && files.term() < store.lastEntry().term()) {
            throw new StartRefusedException("the Raft log is at term " + files.term() + " but the store has term "
                    + store.lastEntry().term() + ": the Raft log is older than the store. " + directory.remedy());
        }
    }
}
