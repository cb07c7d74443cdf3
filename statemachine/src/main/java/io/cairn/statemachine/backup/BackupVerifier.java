package io.cairn.statemachine.backup;

import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens a backup and compares its state with what the source peer reported. Checksums only show that the files arrived
 * intact; this shows that they hold the right state.
 *
 * @param revision of the opened state
 * @param hash etcd's HashKV at that revision
 */
public record BackupVerifier(long revision, int hash) {
    /**
     * Opens a scratch copy, hard-linked where safe, and reads it in full.
     *
     * @param scratch a directory that is not there yet, on the backup's file system; the caller deletes it
     * @throws CorruptSnapshotException if it fails to open or holds a different state
     */
    public static BackupVerifier of(Backup backup, Path scratch) throws IOException {
        Seed.link(backup.files(), scratch);
        return ofStore(backup, scratch);
    }

    /** Like {@link #of}, for a store that was already copied from the backup. */
    public static BackupVerifier ofStore(Backup backup, Path directory) throws IOException {
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS);
                View view = store.view()) {
            View.HashResult.Hash found = (View.HashResult.Hash) view.hash(0);
            compare(backup.state(), found);
            return new BackupVerifier(found.revision(), found.hash());
        } catch (FaultException e) {
            throw new CorruptSnapshotException(Snapshot.FILES, "do not open: " + e.getMessage(), e);
        }
    }

    private static void compare(BackupState expected, View.HashResult.Hash found) throws CorruptSnapshotException {
        boolean same = expected.revision() == found.revision()
                && expected.compactedRevision() == found.compactedRevision()
                && expected.hash() == found.hash();
        if (!same) {
            throw new CorruptSnapshotException(
                    Snapshot.FILES,
                    String.format(
                            "hold revision %d (compacted %d, hash %08x), but %s had revision %d (compacted %d, hash %08x)",
                            found.revision(),
                            found.compactedRevision(),
                            found.hash(),
                            expected.peer(),
                            expected.revision(),
                            expected.compactedRevision(),
                            expected.hash()));
        }
    }
}
