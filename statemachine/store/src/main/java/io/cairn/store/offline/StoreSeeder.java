package io.cairn.store.offline;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.LineageRow;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.RowBatch;
import io.cairn.store.engine.Rows;
import io.cairn.store.keys.KeyCaches;
import io.cairn.store.keys.KeyRows;
import io.cairn.store.logs.Overdue;
import io.cairn.store.logs.Sequences;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Member;
import io.cairn.store.model.Restore;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.StoredState;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.Generations;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import io.cairn.store.snapshot.FileCopy;
import io.cairn.store.state.BatchWriter;
import io.cairn.store.state.MetaRows;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.State;
import io.cairn.store.state.StoreMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/** Creates a store from another store's files, to inspect a copy or to seed a new cluster. Not thread-safe. */
public final class StoreSeeder {
    /**
     * The term of a new cluster's last entry. It is not 0, because Ratis treats a peer whose last entry has term 0 as
     * empty and disregards it in elections.
     */
    private static final long FIRST_TERM = 1;

    private StoreSeeder() {}

    /**
     * Cheaply creates a store from database files on the same file system, hard-linking where safe. Changes to the new
     * store never affect the originals.
     *
     * @param directory the new store's directory; must not exist, but its parent must
     */
    public static void link(Path files, Path directory) throws IOException {
        Generations.copyFiles(files, empty(directory));
    }

    /**
     * Like {@link #link}, but with symbolic links, which cross file systems and leave no trace on the originals. The new
     * store needs the originals for as long as it is open.
     */
    public static void borrow(Path files, Path directory) throws IOException {
        Path database = empty(directory);
        for (Path file : DurableFiles.list(files)) {
            Path target = database.resolve(file.getFileName());
            if (Generations.isImmutable(file.toString())) {
                Files.createSymbolicLink(target, file.toAbsolutePath());
            } else {
                // A copy of the path would keep the permissions of a read-only original.
                try (InputStream content = Files.newInputStream(file)) {
                    Files.copy(content, target);
                }
            }
        }
    }

    /**
     * Creates stores by copying a database's files. Reads each source file once, and syncs nothing.
     *
     * @param directories the new stores' directories; they must not exist, but their parents must
     * @return the size and the checksum of each copied file
     */
    public static List<FileSum> copy(Path files, List<Path> directories, FileCopy.Listener listener)
            throws IOException {
        List<Path> databases = new ArrayList<>();
        for (Path directory : directories) {
            databases.add(empty(directory));
        }
        return FileCopy.copy(files, databases, listener);
    }

    /** Creates one temporary store by copying a database's files. Syncs nothing. */
    public static List<FileSum> copy(Path files, Path directory) throws IOException {
        return copy(files, List.of(directory), FileCopy.Listener.NONE);
    }

    private static Path empty(Path directory) throws IOException {
        Files.createDirectory(directory);
        return Generations.open(directory).live();
    }

    /**
     * Parameters for starting a new cluster from existing data.
     *
     * @param members all voters, with their names and peer URLs
     * @param restore the restore, which determines the first revision and is added to the lineage
     * @param compact whether to mark all earlier revisions as compacted, so that watches on them are notified
     */
    public record NewCluster(List<Member> members, Configuration configuration, Restore restore, boolean compact) {
        public NewCluster {
            members = List.copyOf(members);
        }
    }

    /**
     * Converts the store for a new cluster. Keys, leases, logs and users are kept. Sequence numbers jump ahead, and
     * overdue timers and retention are paused. Members, invitations, alarms and the deduplication state of batches are
     * reset.
     *
     * <p>The index of the last entry is kept and its term is reset to 1, so the new Raft log must start after that
     * index. A peer without this state cannot rebuild it from the Raft log, and needs a snapshot.
     *
     * @return the new last entry ID and revisions
     */
    public static StoredState initialize(Path directory, NewCluster cluster) throws IOException {
        Path live = Generations.open(directory).live();
        Database database = Database.open(live, StoreOptions.DEFAULTS, false);
        try {
            return initialize(database, live, cluster);
        } finally {
            database.release();
        }
    }

    /**
     * Prepares the state machine of a copied store for a new cluster; see {@link MachineState#restored}.
     *
     * @return the state afterwards
     */
    public static MachineState restoreMachine(Path directory, boolean runsCode) throws IOException {
        Path live = Generations.open(directory).live();
        Database database = Database.open(live, StoreOptions.DEFAULTS, false);
        try (BatchWriter writer = new BatchWriter(database);
                ReadOptions lookups = new ReadOptions()) {
            Rows rows = new Rows(database, lookups, null);
            MachineState before = new MachineRows(rows.userData()).state();
            MachineState after = before.restored(runsCode);
            if (!after.equals(before)) {
                Overlay changes = overlay(rows);
                MachineRows.put(changes.rows().userData(), after);
                StoreMetadata metadata = MetaRows.read(rows);
                writer.write(changes, metadata, metadata);
                database.flush();
            }
            return after;
        } catch (RocksDBException e) {
            throw new IOException("cannot write the store in " + live + ": " + e.getMessage(), e);
        } finally {
            database.release();
        }
    }

    /** Writes a checkpoint of a store that is not open into a new directory. */
    public static void writeCheckpoint(Path directory, Path files) throws IOException {
        Database database = Database.open(Generations.open(directory).live(), StoreOptions.DEFAULTS, false);
        try {
            database.writeCheckpoint(new Checkpoint(files), EntryId.START);
        } catch (RocksDBException e) {
            throw new IOException("cannot write a snapshot to " + files + ": " + e.getMessage(), e);
        } finally {
            database.release();
        }
    }

    /** Converts an open database for a new cluster, and flushes the changes. */
    static StoredState initialize(Database database, Path live, NewCluster cluster) throws IOException {
        try (BatchWriter writer = new BatchWriter(database);
                ReadOptions lookups = new ReadOptions()) {
            Rows rows = new Rows(database, lookups, null);
            MetaRows.checkFormat(rows, live.toString());
            StoreMetadata before = MetaRows.read(rows);
            StoreMetadata after = after(before, cluster);
            Overlay changes = overlay(rows);
            long nowMillis = cluster.restore().millis();
            Sequences.restore(changes.rows().userData(), nowMillis);
            Overdue.hold(changes.rows().userData(), Math.max(nowMillis, before.timeMillis()));
            writer.write(changes, before, after);
            try (RowBatch lineage = new RowBatch(database)) {
                lineage.put(Family.META, LineageRow.KEY, LineageRow.encode(cluster.restore(), LineageRow.read(rows)));
                lineage.write();
            }
            database.flush();
            return new StoredState(after.lastEntry(), after.revision(), after.compactedRevision());
        } catch (RocksDBException e) {
            throw new IOException("cannot write the store in " + live + ": " + e.getMessage(), e);
        }
    }

    /** Returns an overlay for changes of the tables. The keys are neither read nor changed. */
    private static Overlay overlay(Rows rows) {
        return new Overlay(new State(new KeyRows(rows, new KeyCaches(StoreOptions.DEFAULTS), 0, 0)));
    }

    private static StoreMetadata after(StoreMetadata before, NewCluster cluster) {
        // Keep the schedules, so that missing backups of the new cluster get reported.
        List<BackupStatus> backups = before.clusterMetadata().backups();
        ClusterMetadata clusterMetadata = new ClusterMetadata(
                cluster.configuration(),
                cluster.members(),
                List.of(),
                List.of(),
                backups,
                CheckStatus.NONE,
                SpareTable.NONE);
        long revision = cluster.restore().firstRevision();
        return before.at(new EntryId(FIRST_TERM, Math.max(1, before.lastEntry().index())))
                .withRevisions(revision, cluster.compact() ? revision : before.compactedRevision())
                .with(clusterMetadata, DedupTable.NONE.with(clusterMetadata))
                .withChecksum(0);
    }
}
