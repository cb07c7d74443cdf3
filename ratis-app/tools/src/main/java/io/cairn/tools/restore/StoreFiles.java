package io.cairn.tools.restore;

import java.io.IOException;
import java.nio.file.Path;

/** The files of a store that is not open, with which every member of a new cluster can begin. */
interface StoreFiles {
    /** The database directory. */
    Path files();

    /** The cluster that wrote them; 0 if unknown. */
    long clusterId();

    /**
     * Verifies that a copy of the files holds the expected state.
     *
     * @param copies the copied files
     * @param store the store directory that contains them
     * @throws IOException if verification fails
     */
    void verifyCopy(Path copies, Path store) throws IOException;
}
