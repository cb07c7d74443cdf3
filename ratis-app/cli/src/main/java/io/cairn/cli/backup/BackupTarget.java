package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Where backups are stored. A backup is good only once it is complete and verified. Not thread-safe. Every failure is
 * an {@link IOException} with a one-line message for the operator.
 */
sealed interface BackupTarget extends AutoCloseable permits DirectoryTarget, BucketTarget {
    /** A local directory of backups. Save and verify a backup there before {@link #add}. */
    Path directory();

    BackupStore store();

    /**
     * Adds a verified backup from {@link #directory} to the {@link #store}, and repairs damaged files that it shares.
     *
     * @param steps receives a log line for each repair
     */
    Added add(Path backup, Consumer<String> steps) throws IOException;

    @Override
    void close() throws IOException;

    /**
     * What was added.
     *
     * @param path as an operator names it
     * @param uploadedFiles that the store did not have yet; 0 for a directory
     * @param uploadedBytes of these files
     */
    record Added(String path, int uploadedFiles, long uploadedBytes) {
        boolean isRemote() {
            return S3Address.is(path);
        }
    }
}
