package io.cairn.store.state;

import io.cairn.store.engine.Database;
import io.cairn.store.engine.RowBatch;
import io.cairn.store.engine.RunningChecksum;
import io.cairn.store.keys.KeyWrites;
import org.jspecify.annotations.Nullable;

/** Writes the changes of one or more entries to a database as one batch. Not thread-safe. */
public final class BatchWriter implements AutoCloseable {
    private final RunningChecksum checksum = new RunningChecksum();
    private final RowBatch batch;

    public BatchWriter(Database database) {
        this.batch = new RowBatch(database);
    }

    /**
     * Adds the keys that an entry changed to the batch, and computes the entry's checksum. The other rows are added by
     * {@link #commit}, because consecutive entries often overwrite the same ones.
     *
     * @return {@code after}, with the checksum that covers the entry
     */
    public StoreMetadata add(Overlay entry, StoreMetadata after) {
        checksum.begin(after.applied());
        KeyWrites.write(entry.keys(), (family, key, value) -> {
            checksum.put(family, key, value);
            batch.put(family, key, value);
        });
        checksum.add(entry.rows());
        return after.withChecksum(checksum.value());
    }

    /**
     * Writes the entries that were added, together with the metadata.
     *
     * @param state the merged changes of those entries, or null if only the metadata changed
     */
    public void commit(@Nullable Overlay state, StoreMetadata before, StoreMetadata after) {
        if (state != null) {
            batch.add(state.rows());
        }
        MetaRows.write(batch, before, after);
        batch.write();
    }

    /** Writes the changes and the metadata of one entry. */
    public void write(Overlay entry, StoreMetadata before, StoreMetadata after) {
        commit(entry, before, add(entry, after));
    }

    @Override
    public void close() {
        batch.close();
    }
}
