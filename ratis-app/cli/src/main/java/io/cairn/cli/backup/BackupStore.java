package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The backups in a folder or a bucket, of any number of clusters. Not thread-safe. Every failure is an
 * {@link IOException} with a one-line message for the operator.
 */
interface BackupStore extends AutoCloseable {
    /** @param location a local path or {@code s3://bucket/prefix} */
    static BackupStore open(String location) throws IOException {
        return S3Address.is(location)
                ? BucketBackups.open(BackupStaging.address(location))
                : new FolderBackups(Path.of(location));
    }

    /** All backups, also damaged ones, sorted by name. Reads no data files. */
    List<StoredBackup> list() throws IOException;

    @Override
    void close();
}
