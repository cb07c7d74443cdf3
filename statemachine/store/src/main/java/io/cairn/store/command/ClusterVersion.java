package io.cairn.store.command;

/**
 * The version number that determines what the Raft log and the store may contain. A build runs at any version from
 * {@link #OLDEST} to its own {@link #latest}, so a rollback to the previous build is possible until the version is
 * raised through the Raft log.
 *
 * <p>There is only one version so far. The rolling upgrade test replaces this class with a copy that has two versions.
 */
public final class ClusterVersion {
    /** The version of a new cluster. Lower numbers belong to builds that were never released, whose backups are converted. */
    public static final int OLDEST = 6;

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
