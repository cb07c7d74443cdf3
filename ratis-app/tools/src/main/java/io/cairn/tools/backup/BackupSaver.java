package io.cairn.tools.backup;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.store.rocksdb.RocksVersion;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.BackupVerifier;
import io.cairn.tools.restore.Staging;
import io.cairn.tools.restore.VerifiedBackup;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.Scrub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * Saves the state of a peer as a verified backup, which shares unchanged files with earlier backups in its location.
 *
 * @param timeout the timeout for the peer to send a backup
 */
public record BackupSaver(CairnClient client, Duration timeout, Staging staging, ToolListener listener) {
    /**
     * @param saved what the peer sent
     * @param verified the verified backup, with the path by which an operator names it
     * @param uploadedFiles the number of files uploaded because the bucket did not have them yet; 0 for a directory
     */
    public record Result(BackupSaved saved, VerifiedBackup verified, int uploadedFiles, long uploadedBytes) {
        /** Whether the backup is in a bucket. */
        public boolean isRemote() {
            return S3Address.is(verified.path());
        }

        String name() {
            return DirectoryBackups.name(saved.directory());
        }
    }

    /**
     * Saves and verifies a backup, and blocks until done. Fails like any client call if the peer does not send the
     * backup.
     *
     * @param endpoint the endpoint of the peer
     * @param location a directory, which is created if it is missing, or {@code s3://BUCKET/PREFIX}
     * @throws IOException if the backup cannot be stored or verified; no new backup is left behind in that case
     */
    public Result save(String endpoint, String location) throws IOException {
        try (BackupStore target = staging.open(location)) {
            // Fail early if the target is unusable.
            target.list();
            Result result = save(endpoint, target);
            // Saving may have repaired files of backups that are recorded as corrupt.
            Scrub.recordIntact(target, result.name());
            return result;
        }
    }

    Result save(String endpoint, BackupStore target) throws IOException {
        requireRocksDb();
        BackupSaved saved = receive(endpoint, target);
        VerifiedBackup verified = verify(saved.directory());
        BackupStore.Added added = target.add(saved.directory(), listener::info);
        return new Result(saved, verified.named(added.path()), added.uploadedFiles(), added.uploadedBytes());
    }

    private BackupSaved receive(String endpoint, BackupStore target) throws IOException {
        String step = "saving from " + endpoint;
        Path directory = target.stage(staging.directory());
        try {
            return client.backups()
                    .save(endpoint, directory, timeout, (done, total) -> listener.progress(step, done, total));
        } catch (IOException e) {
            throw new IOException("cannot write the backup to " + directory + ": " + ToolException.describe(e), e);
        }
    }

    /** Verifies the backup, and deletes it if verification fails; the next attempt takes a new backup. */
    VerifiedBackup verify(Path backup) throws IOException {
        try {
            return BackupVerifier.verifySaved(backup);
        } catch (IOException | RuntimeException e) {
            Backups.delete(backup);
            throw new IOException("the new backup was deleted, since it could not be verified: " + e.getMessage(), e);
        }
    }

    /**
     * Fails unless the RocksDB native library, which verification needs, can be loaded. A JVM that has failed to load
     * the library once can never load it.
     */
    static void requireRocksDb() throws IOException {
        try {
            RocksVersion.loaded().requireSupported();
        } catch (LinkageError | UncheckedIOException e) {
            throw new ToolException(
                    "cannot load RocksDB, which verifies backups: " + Objects.requireNonNullElse(e.getCause(), e), e);
        }
    }
}
