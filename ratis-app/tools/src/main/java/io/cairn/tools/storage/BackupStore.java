package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A directory or a bucket that holds the backups and archives of any number of clusters. See
 * docs/reference/backup-format.md. The only thread-safe methods are those that access individual files by a path
 * relative to the location. Every failure is an {@link IOException} with a one-line message for the operator.
 */
public interface BackupStore extends AutoCloseable {
    /**
     * The age after which an unfinished backup counts as abandoned. No backup takes this long, so older leftovers come
     * from a killed process.
     */
    Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** @param location a local path or {@code s3://bucket/prefix} */
    static BackupStore open(String location) throws IOException {
        return S3Address.is(location)
                ? BucketBackups.open(S3Address.parse(location))
                : new DirectoryBackups(Path.of(location));
    }

    static Optional<StoredBackup> named(List<StoredBackup> backups, String name) {
        return backups.stream().filter(backup -> backup.name().equals(name)).findFirst();
    }

    /** Returns the path or URL of this store, as shown to an operator. */
    String location();

    /** Lists all backups, including corrupt backups, sorted by name. Reads no data files. */
    List<StoredBackup> list() throws IOException;

    /** Returns the archive of a cluster, which may be empty. */
    default Archive archive(long clusterId) {
        return new Archive(clusterId, this);
    }

    /**
     * Returns the local directory in which to save and verify a backup before {@link #add}. The first call creates it.
     *
     * @param staging the parent in which a remote store creates the directory; the store locks the directory until the
     *     store is closed
     */
    Path stage(Path staging) throws IOException;

    /**
     * Adds a verified backup from the directory of {@link #stage}, and repairs other backups' corrupt copies of its
     * files.
     *
     * @param steps receives a line for each repair
     */
    Added add(Path backup, Consumer<String> steps) throws IOException;

    /** Returns an identifier of the stored copy of a file. Backups that share the copy get equal identifiers. */
    Object copyOf(StoredBackup backup, FileSum file);

    /** Reads a file and returns what is wrong with it; empty if it is intact. */
    Optional<String> check(StoredBackup backup, FileSum file) throws IOException;

    void record(StoredBackup backup, ScrubRecord scrubRecord) throws IOException;

    /**
     * Deletes a backup, or returns false if that would delete something else too. A partly deleted backup is never
     * listed.
     *
     * @param steps receives a message for either outcome
     */
    boolean delete(StoredBackup backup, Consumer<String> steps) throws IOException;

    /** Deletes the leftovers of deleted backups, and of the given clusters' abandoned, unfinished backups.
     *
     * @return false if files were left because another backup might need them
     */
    boolean deleteLeftovers(Set<Long> clusterIds, Consumer<String> steps) throws IOException;

    /** Visits the names in a directory that sort after {@code after}, in order, until the visitor returns false. */
    void scan(String directory, String after, Visitor visitor) throws IOException;

    /**
     * Reads a file; empty if it is missing.
     *
     * @throws UnreadableFileException if only this file is affected
     */
    Optional<byte[]> read(String path, int bytesMax) throws IOException;

    /** Writes a file atomically. It is durable on return. */
    void write(String path, byte[] content) throws IOException;

    /** Deletes a file if it exists. */
    void deleteFile(String path) throws IOException;

    @Override
    void close() throws IOException;

    /** Visits file names. */
    interface Visitor {
        /** Returns whether to continue the scan. */
        boolean visit(String name) throws IOException;
    }

    /**
     * The result of adding a backup.
     *
     * @param path the path or URL by which an operator names the backup
     * @param uploadedFiles the number of files that a bucket did not have yet; 0 for a directory
     * @param uploadedBytes the total size of the uploaded files
     */
    record Added(String path, int uploadedFiles, long uploadedBytes) {}
}
