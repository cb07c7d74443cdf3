package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The backups in a directory or a bucket, of any number of clusters. Not thread-safe. Every failure is an
 * {@link IOException} with a one-line message for the operator.
 */
interface BackupStore extends AutoCloseable {
    /** Longer than any backup takes, so older leftovers come from a killed process. */
    Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** @param location a local path or {@code s3://bucket/prefix} */
    static BackupStore open(String location) throws IOException {
        return S3Address.is(location)
                ? BucketBackups.open(BackupStaging.address(location))
                : new DirectoryBackups(Path.of(location));
    }

    static Optional<StoredBackup> named(List<StoredBackup> backups, String name) {
        return backups.stream().filter(backup -> backup.name().equals(name)).findFirst();
    }

    /** As an operator names it. */
    String location();

    /** All backups, also damaged ones, sorted by name. Reads no data files. */
    List<StoredBackup> list() throws IOException;

    /** The shipped log of a cluster, which may be empty. Unlike this store, it is thread-safe. */
    LogArchive log(long clusterId);

    /** Identifies the stored copy of a file: equal for all backups that share it. */
    Object copyOf(StoredBackup backup, DataFile file);

    /** Reads a file and returns what is wrong with it; empty if it is intact. */
    Optional<String> check(StoredBackup backup, DataFile file) throws IOException;

    void record(StoredBackup backup, ScrubRecord scrubRecord) throws IOException;

    /**
     * Deletes a backup, or returns false if that would delete something else too. A partly deleted one is never listed.
     *
     * @param steps receives a log line for either outcome
     */
    boolean delete(StoredBackup backup, Consumer<String> steps) throws IOException;

    /** Deletes what is left of deleted backups, and of these clusters' backups that were abandoned unfinished. */
    void deleteLeftovers(Set<Long> clusterIds, Consumer<String> steps) throws IOException;

    @Override
    void close();
}
