package io.cairn.tools.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A request to create a new cluster from the data directories of an old cluster.
 *
 * @param directories the directories of stopped peers of one cluster; they are not modified
 * @param from the directory to recover from; empty for the most advanced
 * @param loseEntries how many entries of the most advanced directory the operator agrees to lose by choosing another
 *     directory
 */
public record RecoveryRequest(
        List<Path> directories, Optional<Path> from, long loseEntries, NewCluster cluster, ReplayMachine machine) {
    public RecoveryRequest {
        directories = List.copyOf(directories);
    }

    /** Creates a request to recover from the most advanced directory, without a state machine. */
    public static RecoveryRequest of(List<Path> directories, NewCluster cluster) {
        return new RecoveryRequest(directories, Optional.empty(), 0, cluster, ReplayMachine.NONE);
    }

    /** Returns a request to recover from the given directory, even if another directory is more advanced. */
    public RecoveryRequest from(Path directory, long entriesLost) {
        return new RecoveryRequest(directories, Optional.of(directory), entriesLost, cluster, machine);
    }
}
