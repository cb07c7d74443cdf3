package io.cairn.store.model;

import java.io.IOException;

/**
 * The version number that determines what the Raft log and the store may contain; see {@link StoredFormat}. A build runs
 * at any version from {@link #OLDEST} to its own {@link #latest}, so a rollback to the previous build is possible until
 * the version is raised through the Raft log.
 */
public final class ClusterVersion {
    /** The version of Cairn 1.0, and of an empty store. */
    public static final int OLDEST = 6;

    public static final int V1_1 = 7;
    public static final int V1_2 = 8;
    public static final int V2_0 = 9;
    public static final int V2_1 = 10;

    private static final int LATEST = StoredFormat.latest().version();

    private ClusterVersion() {}

    /** Returns the highest version that this build can run at. */
    public static int latest() {
        return LATEST;
    }

    /**
     * Rejects data of a version that this build cannot read.
     *
     * @param data the subject of the message, such as "the store in /data"
     */
    public static void requireKnown(long version, String data) throws IOException {
        if (version < OLDEST || version > LATEST) {
            throw new UnknownFormatException(data + " has format " + version + ", this build knows "
                    + (version > LATEST ? "up to " + LATEST : "from " + OLDEST) + "; use the build that wrote it"
                    + (version > LATEST ? " or a newer one" : ""));
        }
    }
}
