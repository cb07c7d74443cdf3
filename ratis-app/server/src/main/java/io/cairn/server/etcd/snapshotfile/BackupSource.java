package io.cairn.server.etcd.snapshotfile;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.model.Restore;
import io.cairn.store.model.StoredState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Creates backups of this peer's state. Thread-safe; never blocks. */
public interface BackupSource {
    /**
     * Opens a single-file copy of the current state. The caller must close it. Fails with {@link UnavailableException}.
     */
    CompletableFuture<Backup> open();

    /**
     * Pins the files of the state as of now or slightly later. The caller must close the result. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<PinnedFiles> pinFiles();

    /** Files that stay unchanged until closed, and the state they hold. Not thread-safe. */
    interface PinnedFiles extends AutoCloseable {
        Manifest manifest();

        /** Returns the state in the files, which may be newer than the last included entry of the manifest. */
        StoredState state();

        /**
         * Returns etcd's HashKV at the revision of the files. Reads the whole state, which takes seconds to minutes.
         */
        int hash();

        /** Returns the restores that led to this cluster, newest first. */
        List<Restore> lineage();

        /**
         * Returns an upper bound on the timestamps of the Raft log entries that the files include, in milliseconds
         * since the epoch.
         */
        long timeMillis();

        /** Returns an upper bound on the sequence numbers of the records in the files. */
        long sequence();

        /** Returns an upper bound on the cluster version of the files. */
        int clusterVersion();

        /**
         * Releases the live state, which keeps deleted data on disk. Afterwards, only the manifest and the files can be read.
         */
        void releaseState();

        /**
         * Reads a part of a file.
         *
         * @throws IOException when it cannot be read
         */
        byte[] read(String file, long offset, int length) throws IOException;

        /**
         * Starts the repair of corruption in one of the files. Blocks while that file of the live store is verified.
         *
         * @throws io.cairn.store.model.FaultException if the live store is corrupt too
         */
        void corruptionFound(CorruptSnapshotException found);

        @Override
        void close();
    }

    /** An etcd snapshot file, generated as it is read; see docs/reference/backup-format.md. Not thread-safe. */
    interface Backup extends AutoCloseable {
        /**
         * Returns the total size, a multiple of 512. Reads the whole state, which takes seconds to minutes.
         *
         * @param wanted polled periodically; false cancels the call
         * @throws InterruptedIOException if cancelled
         */
        long bytes(BooleanSupplier wanted) throws InterruptedIOException;

        /**
         * Returns the next bytes of the file, or an empty array at its end.
         *
         * @throws IOException on failure, which makes the data read so far unusable
         */
        byte[] next(int atMost) throws IOException;

        @Override
        void close();
    }
}
