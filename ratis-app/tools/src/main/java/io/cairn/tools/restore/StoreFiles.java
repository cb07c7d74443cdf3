package io.cairn.tools.restore;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The files of a closed store, from which every member of a new cluster can start. */
interface StoreFiles {
    /** Returns the database directory. */
    Path files();

    /** Returns the ID of the cluster that wrote the files; 0 if unknown. */
    long clusterId();

    /**
     * Verifies that a copy of the files holds the expected state.
     *
     * @param copied the size and the checksum of each file as it was copied
     * @param store the store directory that contains them
     * @throws IOException if verification fails
     */
    void verifyCopy(List<FileSum> copied, Path store) throws IOException;
}
