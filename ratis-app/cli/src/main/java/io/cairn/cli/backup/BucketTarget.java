package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An object store. Backups are made and verified in a local directory, then uploaded: a slow store never holds up a
 * peer.
 */
record BucketTarget(BucketBackups store, StagingDirectory staging) implements BackupTarget {
    /** @param staging where a directory for this address is made */
    static BucketTarget open(S3Address address, Path staging) throws IOException {
        StagingDirectory directory = StagingDirectory.toUpload(staging, address);
        try {
            return new BucketTarget(BucketBackups.open(address), directory);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    @Override
    public Path directory() {
        return staging.path();
    }

    @Override
    public Added add(Path backup, Consumer<String> steps) throws IOException {
        try {
            return store.upload(backup, steps);
        } finally {
            // Even if the upload failed: the next attempt takes a new backup.
            staging.deleteAllBut(Set.of(backup));
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
        staging.close();
    }
}
