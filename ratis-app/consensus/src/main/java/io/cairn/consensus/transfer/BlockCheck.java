package io.cairn.consensus.transfer;

import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Verifies RocksDB's own checksums in a received snapshot. The manifest's checksums are not enough, because a file may
 * have been corrupted before its snapshot was taken. Both methods throw a {@link io.cairn.store.model.FaultException}
 * if they find corruption.
 */
interface BlockCheck {
    /** The check for the files of a store. */
    BlockCheck STORE = new BlockCheck() {
        @Override
        public void verifyFile(Path file) throws IOException {
            Inspection.verifyFile(file);
        }

        @Override
        public void verifyStructure(Path files) throws IOException {
            Inspection.verifyStructure(files);
        }
    };

    /** Reads one complete file, while others may still be missing. Thread-safe. */
    void verifyFile(Path file) throws IOException;

    /** Checks that the verified files in a directory form a database. Reads little. */
    void verifyStructure(Path files) throws IOException;
}
