package io.cairn.store.backup;

import io.cairn.common.DurableFiles;
import io.cairn.common.PrivateFiles;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A backup directory. It contains a snapshot ({@code manifest} and {@code files/}) and the file {@code state}. The file
 * {@code verified} is added once the backup has passed verification. Not thread-safe.
 *
 * @param verifiedMillis time of the last successful verification, in epoch milliseconds; -1 if never
 */
public record Backup(Path directory, Manifest manifest, BackupState state, long verifiedMillis) {
    /** Name of the file that records the verification time. */
    public static final String VERIFIED = "verified";

    private static final String AT = "verified ";

    private static final Set<String> ALWAYS = Set.of(Manifest.NAME, Manifest.FILES, BackupState.NAME);

    /**
     * Reads a backup's metadata and checks file names and sizes, but not contents.
     *
     * @throws CorruptSnapshotException if a file is invalid; the exception names the file
     * @throws NoSuchFileException if there is no such directory
     */
    public static Backup open(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        Manifest manifest = Manifest.read(directory.resolve(Manifest.NAME));
        BackupState state = BackupState.decode(CheckedText.read(directory.resolve(BackupState.NAME)));
        Set<String> allowed = new HashSet<>(ALWAYS);
        long verified = -1;
        if (Files.exists(directory.resolve(VERIFIED))) {
            allowed.add(VERIFIED);
            verified = readVerified(directory.resolve(VERIFIED));
        }
        Verification.shape(directory, manifest, allowed);
        return new Backup(directory, manifest, state, verified);
    }

    private static long readVerified(Path file) throws IOException {
        String at = CheckedText.decode(VERIFIED, CheckedText.read(file), AT).get(0);
        try {
            return Long.parseLong(at);
        } catch (NumberFormatException e) {
            throw new CorruptSnapshotException(VERIFIED, "is malformed: " + e.getMessage(), e);
        }
    }

    public Path files() {
        return directory.resolve(Manifest.FILES);
    }

    /**
     * Reads all files and compares them with their checksums.
     *
     * @throws CorruptSnapshotException names the first bad file
     */
    public void checkContents() throws IOException {
        Verification.contents(files(), manifest);
    }

    /**
     * Opens a copy of the backup, reads it in full, and compares it with what the source peer reported. Checksums only
     * show that the files arrived intact; this shows that they hold the right state.
     *
     * @param copy a store that {@code StoreSeeder} has created from {@link #files}
     * @throws CorruptSnapshotException if the copy fails to open or holds a different state
     */
    public void checkState(Path copy) throws IOException {
        try (Store store = Store.open(copy, StoreOptions.DEFAULTS);
                View view = store.view()) {
            // The hash covers only the key-value store, and a table may already have been corrupt when the manifest's
            // checksum was computed. RocksDB's own block checksums detect such corruption.
            store.verify();
            compare((HashResult.Hash) view.hash(0));
        } catch (FaultException e) {
            throw new CorruptSnapshotException(Manifest.FILES, "do not open: " + e.getMessage(), e);
        }
    }

    private void compare(HashResult.Hash found) throws CorruptSnapshotException {
        boolean same = state.revision() == found.revision()
                && state.compactedRevision() == found.compactedRevision()
                && state.hash() == found.hash();
        if (!same) {
            throw new CorruptSnapshotException(
                    Manifest.FILES,
                    String.format(
                            "hold revision %d (compacted %d, hash %08x), but %s had revision %d (compacted %d, hash"
                                    + " %08x)",
                            found.revision(),
                            found.compactedRevision(),
                            found.hash(),
                            state.peer(),
                            state.revision(),
                            state.compactedRevision(),
                            state.hash()));
        }
    }

    /** Durably records a successful verification. */
    public void markVerified(long nowMillis) throws IOException {
        Path next = directory.resolveSibling("." + directory.getFileName() + "." + VERIFIED);
        Files.deleteIfExists(next);
        PrivateFiles.createFile(next);
        DurableFiles.write(next, CheckedText.encode(List.of(AT + nowMillis)));
        DurableFiles.rename(next, directory.resolve(VERIFIED));
        DurableFiles.sync(directory);
    }
}
