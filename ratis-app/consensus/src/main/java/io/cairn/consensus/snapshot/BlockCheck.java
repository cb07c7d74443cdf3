package io.cairn.consensus.snapshot;

import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Verifies RocksDB's own checksums in a received snapshot. The manifest's checksums cannot replace them: a file may have been damaged
 * before its snapshot was taken. Both methods throw a {@link io.cairn.store.model.FaultException} for damage.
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
