package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.BackupText;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.Scrub;
import io.cairn.tools.storage.StoredBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies backups: reads all files, opens a scratch copy, and compares its hash with that of the source peer.
 * Thread-safe.
 */
public record BackupVerifier(Staging staging, ReplayMachine machine, ToolListener listener) {
    /** A verifier that runs no state machine. */
    public BackupVerifier(Staging staging, ToolListener listener) {
        this(staging, ReplayMachine.NONE, listener);
    }

    /**
     * Verifies a backup, replays the archive up to the next backup, and records the result with the backup. Blocks.
     *
     * @param source one backup, a snapshot file, or a location of backups. For a location, the newest backup is
     *     verified.
     * @throws ToolException if the backup is corrupt
     * @throws IOException if the backup cannot be read. It is also thrown if the archive after the backup cannot be
     *     replayed. The archive may be corrupt, lack entries, or not continue from the backup, or the replay may need
     *     state machine code that the caller has not approved or provided.
     */
    public VerifiedBackup verify(String source) throws IOException {
        return verify(source, true);
    }

    /** Like {@link #verify}, but does not look at the archive. */
    public VerifiedBackup verifyWithoutArchive(String source) throws IOException {
        return verify(source, false);
    }

    private VerifiedBackup verify(String source, boolean withArchive) throws IOException {
        VerifiedBackup verified = staging.local(source, found -> verifyLocal(found.path()));
        Path local = Path.of(verified.path()).toAbsolutePath().normalize();
        String name = DirectoryBackups.name(local);
        if (S3Address.is(source)) {
            try (BackupStore store = BackupStore.open(source)) {
                Scrub.recordIntact(store, name);
                if (withArchive) {
                    verifyArchive(store, name);
                }
            }
            return verified.named(S3Address.parse(source) + name);
        }
        Path root = DurableFiles.parent(local);
        if (withArchive && !Files.notExists(root.resolve(Archive.ROOT))) {
            verifyArchive(new DirectoryBackups(root), name);
        }
        return verified;
    }

    VerifiedBackup verifyLocal(Path backup) throws IOException {
        BackupText.warnIfStale(backup, listener);
        try (RestoreInput input =
                RestoreInput.open(backup, scratchSibling(backup), new SnapshotReader.Options(true, false), listener)) {
            return input.verify();
        }
    }

    /**
     * Verifies a backup that was just saved. Its files were compared with their checksums as they arrived, so that is
     * not repeated.
     */
    public static VerifiedBackup verifySaved(Path backup) throws IOException {
        try (SavedBackup saved = SavedBackup.of(backup)) {
            return saved.verifyState();
        }
    }

    /** Returns the path next to which scratch copies are created. Uses the staging directory for read-only storage. */
    private Path scratchSibling(Path backup) {
        Path parent = DurableFiles.parent(backup.toAbsolutePath().normalize());
        return Files.isWritable(parent) ? backup : staging.directory().resolve("backup");
    }

    private void verifyArchive(BackupStore store, String name) throws IOException {
        List<StoredBackup> all = store.list();
        Optional<StoredBackup> backup = BackupStore.named(all, name);
        Optional<Long> clusterId = backup.flatMap(StoredBackup::clusterId);
        if (clusterId.isEmpty()) {
            return;
        }
        long next = new BackupInventory(store.location(), clusterId.get(), all)
                .indexAfter(backup.get())
                .orElse(Long.MAX_VALUE);
        List<String> problems = new ArrayList<>();
        store.archive(clusterId.get()).verify(backup.get().index(), next, () -> false, problems::add);
        if (!problems.isEmpty()) {
            throw new IOException(problems.get(0)
                    + "; the backup itself is intact. `cairn backup list` shows what can still be restored");
        }
        BackupAddress address = new BackupAddress(store.location(), Optional.of(name));
        RestorePlan plan = RestorePlanner.of(store, address).upToIndex(backup.get(), next);
        if (plan.files().isEmpty() && outlivesArchive(backup.get(), all)) {
            return;
        }
        requireNoGap(store.archive(clusterId.get()), plan, next);
        replay(store, address, plan);
    }

    /** A schedule deletes the archive after a manual backup that is older than all of its own backups. */
    private static boolean outlivesArchive(StoredBackup backup, List<StoredBackup> all) {
        List<StoredBackup> scheduled = all.stream()
                .filter(other -> !other.isManual() && other.clusterId().equals(backup.clusterId()))
                .toList();
        return !scheduled.isEmpty() && scheduled.stream().allMatch(other -> other.index() > backup.index());
    }

    /** @param next the index of the next backup. A gap after that index does not affect the verified backup. */
    private static void requireNoGap(Archive archive, RestorePlan plan, long next) throws IOException {
        long missing = plan.end().index() + 1;
        archive.scan(missing, (file, corrupt) -> {
            if (file.firstIndex() > missing && file.firstIndex() <= next) {
                throw new IOException("the archive lacks entries " + missing + " to " + (file.firstIndex() - 1)
                        + ", so its later files cannot be replayed; the backup itself is intact, and " + plan.advice());
            }
            return false;
        });
    }

    /**
     * Replays the plan's archive files onto a scratch copy of the backup. Checksums show that the files are intact, but
     * only a replay shows that they continue the backup's history.
     */
    private void replay(BackupStore store, BackupAddress address, RestorePlan plan) throws IOException {
        if (plan.files().isEmpty()) {
            return;
        }
        Replayer replayer =
                new Replayer(store, address, staging, new RestoreOptions(Optional.empty(), machine, true), listener);
        Path directory = S3Address.is(store.location()) ? staging.directory() : Path.of(store.location());
        Path sibling = scratchSibling(directory.resolve(plan.backup().name()));
        try (ScratchDirectory scratch = new ScratchDirectory(sibling)) {
            replayer.replay(List.of(plan), scratch.newPath("replay"), (backup, state) -> state);
        } catch (ArchiveReplay.MissingCodeException needsCode) {
            throw new IOException(
                    "the backup and the files of its archive are intact, but the archive was not verified: "
                            + needsCode.getMessage() + ". To verify only the backup, add --skip-archive",
                    needsCode);
        }
    }
}
