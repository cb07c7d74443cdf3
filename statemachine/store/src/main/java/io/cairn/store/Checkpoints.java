package io.cairn.store;

import io.cairn.store.engine.Database;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/** Writes the files of a snapshot; see {@link ReplicatedState#writeCheckpoint}. */
final class Checkpoints {
    private Checkpoints() {}

    static void write(Database database, Path directory) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(database.rocks())) {
            byte[] applied = database.rocks().get(database.handle(Family.META), MetaRows.APPLIED);
            // The checkpoint's own flush waits until it would not stall writes, which may never happen under load.
            database.flush();
            checkpoint.createCheckpoint(directory.toAbsolutePath().toString());
            requireHolds(directory, MetaRows.state(applied).lastEntry());
        } catch (RocksDBException e) {
            throw new IOException("cannot write a snapshot to " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * A checkpoint copies RocksDB's MANIFEST, which an open database never reads. Damage there would spread to every later
     * snapshot while the Raft log is purged. If it looks like a torn write, the files open at an earlier state.
     */
    private static void requireHolds(Path directory, EntryId flushed) throws IOException {
        EntryId found = Inspection.of(directory).state().lastEntry();
        if (found.index() < flushed.index()) {
            throw FaultException.damage(
                    "the store's MANIFEST is corrupt: a copy opens at entry " + found + " instead of " + flushed, null);
        }
    }
}
