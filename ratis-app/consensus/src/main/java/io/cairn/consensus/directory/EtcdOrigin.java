package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Marks the data directories of a cluster that was imported from etcd, whose peers keep all key history by default, as etcd did. A peer that joins inherits the mark from the leader. */
public final class EtcdOrigin {
    /** The name of the empty marker file. It stands for a setting rather than for data, so a reset keeps it. */
    static final String NAME = "from-etcd";

    private EtcdOrigin() {}

    public static void mark(Path dataDirectory) throws IOException {
        DurableFiles.write(dataDirectory.resolve(NAME), new byte[0]);
        DurableFiles.sync(dataDirectory);
    }

    public static boolean isMarked(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(NAME));
    }
}
