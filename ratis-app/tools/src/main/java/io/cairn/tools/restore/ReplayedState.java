package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.common.snapshot.Verification;
import io.cairn.consensus.disk.OwnerOnly;
import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.Store;
import io.cairn.store.batch.Entry;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.Survivor.Base;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** A store's state with a Raft log replayed onto it. The old cluster's files are not modified. */
record ReplayedState(Snapshot snapshot, Instant time, boolean hasLogs) implements StoreFiles {

    /**
     * Replays the Raft log of a surviving directory, including entries not known to be committed: some of them may have
     * been acknowledged, and no client was told that the rest had failed.
     *
     * @param scratch a working directory that does not exist yet; the caller deletes it
     */
    static ReplayedState of(Survivor from, MachineDriver machine, Path scratch, ToolListener listener)
            throws IOException {
        OwnerOnly.create(scratch);
        Path directory = scratch.resolve("store");
        Base base = from.base();
        boolean linked = base != null && seed(base.files(), directory, from.name(), listener);
        listener.progress("applying the Raft log of " + from.name(), 0, 1);
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            store.drive(machine);
            if (from.isContiguous()) {
                from.readRaftLog(new Replay(store, from.end()));
            }
            listener.progress("saving the state", 0, 1);
            ReplayedState state =
                    write(store, scratch, from.directory().identity().clusterId());
            // Linked files have just been verified as those of the survivor.
            return linked ? state : state.verified();
        }
    }

    /** @param scratch a working directory that does not exist yet; the caller deletes it */
    static ReplayedState of(
            SavedBackup from,
            ArchiveReplay archive,
            Function<ReplayDriver.History, ReplayDriver> code,
            Path scratch,
            ToolListener listener)
            throws IOException {
        Path directory = OwnerOnly.create(scratch).resolve("store");
        listener.progress("copying the backup", 0, 1);
        from.verifyCopy(StoreSeeder.copy(from.files(), directory), directory);
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            archive.replay(store, code, listener);
            listener.progress("saving the state", 0, 1);
            return write(store, scratch, from.clusterId()).verified();
        }
    }

    /**
     * Takes a snapshot of the open store. Closing the store would also flush it, but would not report a failed flush.
     */
    private static ReplayedState write(Store store, Path scratch, long cluster) throws IOException {
        SnapshotInfo info = new SnapshotInfo(
                store.lastEntry().term(),
                store.lastEntry().index(),
                store.status().revision(),
                System.currentTimeMillis(),
                cluster);
        Snapshot made =
                SnapshotStore.open(scratch.resolve("snapshots"), 1).create(info, store::writeCheckpoint, () -> false);
        ReplayedState recovered = new ReplayedState(
                Objects.requireNonNull(made, "never aborted"),
                Instant.ofEpochMilli(store.status().timeMillis()),
                store.usage().logs() > 0);
        Inspection.requireIncluded(recovered.files(), store.lastEntry());

        return recovered;
    }

    /** Links the files if the file system allows that, and otherwise copies them. Returns whether it has linked them. */
    private static boolean seed(Path files, Path directory, String peer, ToolListener listener) throws IOException {
        try {
            // The files that are not linked would stay read-only.
            if (Files.isWritable(files)) {
                StoreSeeder.link(files, directory);
                return true;
            }
        } catch (FileSystemException _) {
            DurableFiles.delete(directory);
        }
        listener.progress("copying the state of " + peer, 0, 1);
        StoreSeeder.copy(files, directory);
        return false;
    }

    private ReplayedState verified() throws IOException {
        Inspection.verify(files());
        return this;
    }

    /** Applies the entries of a Raft log up to an end. */
    record Replay(Store store, EntryId end) implements EntryConsumer {
        private boolean counts(EntryId entryId) {
            return entryId.index() <= end.index();
        }

        @Override
        public void apply(EntryId entryId, Entry entry, int bytes) {
            if (counts(entryId)) {
                store.apply(entryId, entry.timeMillis(), entry.batches());
            }
        }

        @Override
        public void configuration(EntryId entryId, Configuration configuration) {
            if (counts(entryId)) {
                store.applyConfiguration(entryId, configuration);
            }
        }

        @Override
        public void advance(EntryId entryId) {
            store.advance(entryId);
        }
    }

    /** Returns the old cluster's revision at the end of the replay. */
    long revision() {
        return snapshot.manifest().info().revision();
    }

    @Override
    public Path files() {
        return snapshot.files();
    }

    @Override
    public long clusterId() {
        return snapshot.manifest().info().clusterId();
    }

    @Override
    public void verifyCopy(List<FileSum> copied, Path store) throws IOException {
        Verification.copied(copied, snapshot.manifest());
    }
}
