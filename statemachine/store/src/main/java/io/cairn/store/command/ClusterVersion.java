package io.cairn.store.command;

/**
 * The one number that decides what may be in the Raft log and in the store. A build runs at any version from {@link #OLDEST} to its
 * own {@link #latest}, so the previous build can come back until the version is raised through the Raft log.
 *
 * <p>There is only one version so far. The test of rolling upgrades replaces this class with one that has a second.
 */
public final class ClusterVersion {
    /** The version of a new cluster. Lower numbers belong to builds that were never released, whose backups are converted. */
    public static final int OLDEST = 5;

    private ClusterVersion() {}

    /** The highest version that this build can run at. */
    public static int latest() {
        return OLDEST;
    }

    /** The version from which a command may enter the Raft log. */
    public static int requiredBy(Command command) {
        return OLDEST;
    }
}
