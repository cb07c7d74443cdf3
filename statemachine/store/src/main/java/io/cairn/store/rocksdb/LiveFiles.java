package io.cairn.store.rocksdb;

import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The files that a checkpoint links or copies. An open database can continue to work after it has lost one of them, but
 * every checkpoint fails from then on, and RocksDB's error does not show whether the source or the target is at fault.
 */
public final class LiveFiles {
    private LiveFiles() {}

    /**
     * Checks whether a checkpoint failed because the store is corrupt, in which case a retry would fail too.
     *
     * @throws FaultException if a file is missing, or the MANIFEST is truncated or unreadable
     */
    public static void verify(RocksDB rocks) throws RocksDBException, IOException {
        RocksDB.LiveFiles live = rocks.getLiveFiles(false);
        for (String name : live.files) {
            Path file = Path.of(rocks.getName(), name);
            Optional<String> corruption = findCorruption(file, live.manifestFileSize);
            // A compaction may have deleted the file meanwhile.
            if (corruption.isPresent() && rocks.getLiveFiles(false).files.contains(name)) {
                throw FaultException.corruption("the store's " + file.getFileName() + " " + corruption.get(), null);
            }
        }
    }

    private static Optional<String> findCorruption(Path file, long manifestBytes) throws IOException {
        if (Files.notExists(file)) {
            return Optional.of("is missing");
        }
        if (!String.valueOf(file.getFileName()).startsWith("MANIFEST-")) {
            return Optional.empty();
        }
        // A failure to open the file does not indicate corruption, because the process may be out of file descriptors.
        InputStream in = Files.newInputStream(file);
        try (in) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            return bytes < manifestBytes ? Optional.of("is truncated") : Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot be read: " + e.getMessage());
        }
    }
}
