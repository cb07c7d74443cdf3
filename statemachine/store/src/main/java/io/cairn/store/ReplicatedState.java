package io.cairn.store;

import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * All that consensus knows of the {@link Store}: it applies entries, takes and installs snapshots, and reads the metadata of the
 * cluster. It cannot read the users' data.
 *
 * <p>Methods marked "apply thread" must not run concurrently with each other; all others are thread-safe. If a method throws a
 * {@link io.cairn.store.model.FaultException}, the peer must stop.
 */
public interface ReplicatedState extends AutoCloseable {
    /** Opens the state of a peer. */
    interface Factory {
        /**
         * Opens the state in a directory, and creates it if it is missing. After a failure, the caller may try again.
         *
         * @throws IOException if another process has it open, it cannot be read, or this build does not know its format
         */
        ReplicatedState open(Path directory) throws IOException;
    }

    /** The last entry that was written. Apply thread. */
    EntryId lastEntry();

    /** The newest state that readers can see. Cheap. */
    ClusterState cluster();

    /**
     * Runs the timers that are due, executes an entry's batches in order, skipping duplicate and stale ones, and then publishes the
     * resulting state. Apply thread.
     *
     * @param timeMillis the entry's time since the epoch; if an earlier entry had a later time, that applies
     * @return the result of each batch, in order
     */
    List<BatchResult> apply(EntryId entryId, long timeMillis, List<Batch> batches);

    /** Applies an entry that changes the members. Apply thread. */
    void applyConfiguration(EntryId entryId, Configuration configuration);

    /** Tells readers of an entry that changes nothing. Never moves backwards. Apply thread. */
    void advance(EntryId entryId);

    /**
     * The time from which an entry may fire a timer or expire a record, in milliseconds since the epoch; {@link Long#MAX_VALUE} if
     * there is none, or while an alarm holds them back. Cheap.
     */
    long nextDueMillis();

    /** The memory that each member has for applying an entry, in bytes by member id. Costs one lookup. */
    Map<Long, Long> entryLimits();

    /**
     * Links and copies the files of a state at or after the published one into a new directory. They are not synced.
     *
     * @throws IOException on failure; an unusable directory may be left behind
     */
    void writeCheckpoint(Path directory) throws IOException;

    /**
     * Switches to the files of a snapshot on the same file system, but only if they are ahead of this state, so that readers never
     * go back in time. The files stay in place, and the caller may delete them. Apply thread.
     *
     * @return whether the state was replaced
     * @throws IOException if the files are unusable; the state is unchanged then
     */
    boolean install(Path files) throws IOException;

    /**
     * Verifies the checksum of every block of every file.
     *
     * @throws io.cairn.store.model.FaultException if a block is corrupt
     */
    void verify();

    /** Flushes and closes the state. Apply thread. */
    @Override
    void close();
}
