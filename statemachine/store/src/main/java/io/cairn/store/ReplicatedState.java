package io.cairn.store;

import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.Checkpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The consensus layer's interface to the {@link Store}. It applies entries, takes and installs snapshots, and reads the
 * cluster metadata, but gives no access to the users' data.
 *
 * <p>Methods that run on the apply thread must not run concurrently with each other. All other methods are thread-safe.
 * If a method throws a {@link io.cairn.store.model.FaultException}, the peer must stop.
 */
public interface ReplicatedState extends AutoCloseable {
    /** Opens the state of a peer. */
    interface Factory {
        /**
         * Opens the state in a directory, and creates it if it is missing. After a failure, the caller may try again.
         *
         * @throws IOException if another process has the state open, it is unreadable, or its format is unknown to this
         *     build
         */
        ReplicatedState open(Path directory) throws IOException;
    }

    /** Returns the ID of the last entry that was written. Runs on the apply thread. */
    EntryId lastEntry();

    /** Returns the newest cluster metadata that is visible to readers. This call is cheap. */
    ClusterState cluster();

    /**
     * Applies consecutive entries, in as few writes as possible. For each entry, it fires the timers that are due, and
     * then executes the batches in order, skipping duplicate and stale batches. If an earlier entry had a later time,
     * the later time is used. Runs on the apply thread.
     *
     * @param applied receives each entry and the results of its batches, in order, once a state that includes the entry
     *     is published. That state includes no later entry if the entry changed the cluster metadata.
     */
    void apply(List<CommittedEntry> entries, BiConsumer<CommittedEntry, List<BatchResult>> applied);

    /** Applies an entry that changes the members. Runs on the apply thread. */
    void applyConfiguration(EntryId entryId, Configuration configuration);

    /**
     * Advances the entry ID that readers see, for an entry that changes nothing. Never moves backwards. Runs on the
     * apply thread.
     */
    void advance(EntryId entryId);

    /**
     * Returns the earliest time at which an entry may fire a timer or expire a record, in milliseconds since the epoch.
     * Returns {@link Long#MAX_VALUE} if nothing is scheduled, or while an alarm suspends the scheduled work. This call
     * is cheap.
     */
    long nextDueMillis();

    /** Returns the time of the last restore that led to this cluster, or 0 if there was none. Costs one lookup. */
    long restoredMillis();

    /** Returns the memory that each member has for applying an entry, in bytes by member ID. Costs one lookup. */
    Map<Long, Long> entryLimits();

    /**
     * Starts to flush the applied entries to the database files, so that a restart does not have to replay them. Does
     * not wait for the disk.
     *
     * @return false if no flush was started, because earlier flushes are still being written or compacted and another
     *     flush could stall writes
     */
    boolean requestFlush();

    /**
     * Brings a checkpoint up to date, without syncing its files. They hold the published state or a later state.
     *
     * @throws IOException on failure, or if the files would not include the entry; an unusable directory may be left behind
     * @throws io.cairn.store.model.FaultException if the store's list of files is corrupt, or one of the files is
     *     missing
     */
    void updateCheckpoint(Checkpoint checkpoint, EntryId included) throws IOException;

    /** Writes a checkpoint into a new directory; see {@link #updateCheckpoint}. */
    default void writeCheckpoint(Path directory) throws IOException {
        updateCheckpoint(new Checkpoint(directory), EntryId.START);
    }

    /** Returns whether a file is a link to one of the database's files. */
    boolean hasFile(Path link) throws IOException;

    /**
     * Switches to the files of a snapshot on the same file system, but only if they are ahead of this state, so that
     * readers never go back in time. The files stay in place, and the caller may delete them. Runs on the apply thread.
     *
     * @return whether the state was replaced
     * @throws IOException if the files are unusable; the state is unchanged then
     */
    boolean install(Path files) throws IOException;

    /**
     * Verifies the checksum of every block of a file, if the database has one of this name. A small database is
     * verified in full.
     *
     * @throws io.cairn.store.model.FaultException if a block is corrupt
     */
    void verifyFile(String name);

    /** Flushes and closes the state. Runs on the apply thread. */
    @Override
    void close();
}
