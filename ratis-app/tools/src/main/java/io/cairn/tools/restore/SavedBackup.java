package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.backup.Backup;
import io.cairn.store.backup.BackupState;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.DirectoryBackups;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** A backup from {@code cairn backup save}, verified against its file checksums and the source peer's state hash. */
record SavedBackup(Backup backup, ScratchDirectory scratch) implements RestoreInput {
    static SavedBackup of(Path path) throws IOException {
        return of(path, path);
    }

    /** Opens a backup whose scratch copy will be created next to {@code sibling}. */
    static SavedBackup of(Path path, Path sibling) throws IOException {
        if (Files.notExists(path.resolve(Manifest.NAME)) && Files.notExists(path.resolve(Manifest.FILES))) {
            throw new ToolException(path + " is neither a backup nor an etcd data directory with member/snap/db");
        }
        if (isSnapshot(path)) {
            throw new ToolException(
                    path + " is a peer's snapshot, not a backup. `cairn snapshot inspect` verifies it, and"
                            + " `cairn recover` starts a cluster from a data directory");
        }
        return new SavedBackup(Backup.open(path), new ScratchDirectory(sibling));
    }

    /** A snapshot has the files of a backup, except for its state. */
    static boolean isSnapshot(Path path) {
        return Files.exists(path.resolve(Manifest.NAME))
                && Files.notExists(path.resolve(BackupState.NAME))
                && Files.notExists(path.resolve(Backup.VERIFIED))
                && BackupName.parse(DirectoryBackups.name(path)).isEmpty();
    }

    @Override
    public Path files() {
        return backup.files();
    }

    @Override
    public long clusterId() {
        return backup.manifest().info().clusterId();
    }

    @Override
    public void verifyCopy(List<FileSum> copied, Path store) throws IOException {
        Verification.copied(copied, backup.manifest());
        backup.checkState(store);
    }

    /** Verifies the backup, and marks it as verified if its directory is writable. */
    @Override
    public VerifiedBackup verify() throws IOException {
        backup.checkContents();
        return verifyState();
    }

    /** Like {@link #verify}, for files that are known to match their checksums. */
    VerifiedBackup verifyState() throws IOException {
        Path copy = scratch.newPath("copy");
        try {
            StoreSeeder.link(backup.files(), copy);
        } catch (FileSystemException cannotLink) {
            // Hard links cannot cross file systems, and may require write access to the backup's files.
            DurableFiles.delete(copy);
            StoreSeeder.copy(backup.files(), copy);
        }
        backup.checkState(copy);
        long now = System.currentTimeMillis();
        if (Files.isWritable(backup.directory())) {
            backup.markVerified(now);
        }
        return new VerifiedBackup(
                backup.directory().toString(),
                backup.state().revision(),
                backup.state().hash(),
                true,
                backup.manifest().files().size(),
                backup.manifest().bytes(),
                Instant.ofEpochMilli(now));
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
