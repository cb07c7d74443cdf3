package io.cairn.statemachine.store;

import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Metadata read from a store's files without modifying them.
 *
 * @param members the member table; names are set once published
 */
public record Inspection(StoredState state, Configuration configuration, List<Member> members) {
    public Inspection {
        members = List.copyOf(members);
    }

    Inspection(StoredState state, Membership membership) {
        this(state, membership.configuration(), membership.members());
    }

    /**
     * Reads a few rows.
     *
     * @throws FaultException the files are corrupt
     * @throws IOException they cannot be read
     */
    public static Inspection of(Path files) throws IOException {
        if (!Files.isDirectory(files)) {
            throw new IOException(files + " is not a directory");
        }
        return ReadOnlyStore.inspect(files);
    }

    /**
     * Verifies the checksum of every block, which reads all files in full.
     *
     * @throws FaultException the files are corrupt; names the file
     * @throws IOException they cannot be read
     */
    public static void verify(Path files) throws IOException {
        ReadOnlyStore.verify(files);
    }

    /**
     * Finds the live database in the directory of a store that is not open.
     *
     * @throws FaultException if the live generation cannot be determined
     * @throws IOException if there is no store
     */
    public static Path live(Path directory) throws IOException {
        return Generations.existing(directory);
    }
}
