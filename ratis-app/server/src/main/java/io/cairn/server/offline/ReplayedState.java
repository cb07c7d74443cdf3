package io.cairn.server.offline;

import io.cairn.log.application.Supervisor;
import io.cairn.log.disk.OwnerOnly;
import io.cairn.log.raft.EntryConsumer;
import io.cairn.server.offline.Survivor.Base;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Entry;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.snapshot.Verification;
import io.cairn.statemachine.store.FormatConverter;
import io.cairn.statemachine.store.Inspection;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A state with a log applied to it. Built from copies, leaving the old cluster's files untouched. */
record ReplayedState(Snapshot snapshot) implements NewDataDirectories.Source {

    /**
     * Also applies entries not known to be committed: some may have been acknowledged, and no client was told that the
     * others had failed.
     *
     * @param scratch does not exist yet; the caller deletes it
     */
    static ReplayedState of(Survivor from, @Nullable Supervisor machine, Path scratch, Report report)
            throws IOException {
        OwnerOnly.create(scratch);
        Path directory = scratch.resolve("store");
        Base base = from.base();
        if (base != null) {
            report.progress("copying the state of " + from.name(), 0, 1);
            Seed.copy(base.files(), directory);
        }
        report.progress("applying the log of " + from.name(), 0, 1);
        try (Store store = open(directory, machine)) {
            if (from.isContiguous()) {
                from.readLog(new Replay(store, from.end()));
            }
            report.progress("saving the state", 0, 1);
            return write(store, scratch, from.directory().identity().clusterId());
        }
    }

    /** @param scratch does not exist yet; the caller deletes it */
    static ReplayedState of(SavedBackup from, ShippedLog log, @Nullable Supervisor machine, Path scratch, Report report)
            throws IOException, OfflineException {
        Path directory = OwnerOnly.create(scratch).resolve("store");
        report.progress("copying the backup", 0, 1);
        from.verifyCopy(Seed.copy(from.files(), directory), directory);
        if (FormatConverter.isNeeded(from.files())) {
            throw new OfflineException(
                    "an unreleased build made this backup, and this build cannot replay its shipped log."
                            + " Name the backup itself to restore it without the log, or restore with that build and save a new backup");
        }
        try (Store store = open(directory, machine)) {
            log.replay(store, machine, report);
            report.progress("saving the state", 0, 1);
            return write(store, scratch, from.clusterId());
        }
    }

    private static Store open(Path directory, @Nullable Supervisor machine) throws IOException {
        Store store = Store.open(directory, StoreOptions.DEFAULTS);
        if (machine != null) {
            store.use(machine, machine::begins);
        }
        return store;
    }

    /** Snapshots the open store: a failed flush is reported here, but not when RocksDB flushes on close. */
    private static ReplayedState write(Store store, Path scratch, long cluster) throws IOException {
        SnapshotInfo info = new SnapshotInfo(store.position(), store.revision(), System.currentTimeMillis(), cluster);
        Snapshot made =
                SnapshotStore.open(scratch.resolve("snapshots"), 1).create(info, store::writeCheckpoint, () -> false);
        ReplayedState recovered = new ReplayedState(Objects.requireNonNull(made, "never aborted"));
        Inspection.verify(recovered.files());
        return recovered;
    }

    private record Replay(Store store, Position end) implements EntryConsumer {
        private boolean counts(Position position) {
            return position.index() <= end.index();
        }

        @Override
        public void apply(Position position, Entry entry, int bytes) {
            if (counts(position)) {
                store.apply(position, entry.timeMillis(), entry.batches());
            }
        }

        @Override
        public void configuration(Position position, Configuration configuration) {
            if (counts(position)) {
                store.applyConfiguration(position, configuration);
            }
        }

        @Override
        public void advance(Position position) {
            store.advance(position);
        }
    }

    /** The old cluster's revision after applying its whole log. */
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
    public void verifyCopy(Path copies, Path store) throws IOException {
        Verification.contents(copies, snapshot.manifest());
    }
}
