package io.cairn.store.command;

/**
 * The version number that determines what the Raft log and the store may contain. A build runs at any version from
 * {@link #OLDEST} to its own {@link #latest}, so a rollback to the previous build is possible until the version is
 * raised through the Raft log.
 */
public final class ClusterVersion {
    /** The version of Cairn 1.0, and of an empty store. Lower numbers belong to builds that were never released, whose backups are converted. */
    public static final int OLDEST = 6;

    /** The version of Cairn 1.1, which adds spares. */
    private static final int SPARES = 7;

    private ClusterVersion() {}

    /** The highest version that this build can run at. */
    public static int latest() {
        return SPARES;
    }

    /** The version from which a command may enter the Raft log. */
    public static int requiredBy(Command command) {
        return command instanceof ClusterCommand.SpareCommand ? SPARES : OLDEST;
    }
}
