package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.disk.OwnerOnly;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sets the state in a stopped peer's data directory aside, without deleting anything. The state moves to a
 * subdirectory, because the data directory itself may be a mount point.
 */
public final class DirectoryReset {
    static final String PREFIX = "before-reset-";

    private DirectoryReset() {}

    /**
     * Moves the peer's state to a new subdirectory.
     *
     * @param clusterId the id of the running cluster that {@code --endpoints} reaches
     * @return the directory that now has the files
     * @throws StartRefusedException if the directory is in use, or does not belong to a member of this cluster
     */
    public static Path run(Path directory, long clusterId) throws IOException, StartRefusedException {
        if (!Files.isDirectory(directory) || !isOfPeer(directory)) {
            throw new StartRefusedException(directory + " holds no data of a peer; nothing was changed");
        }

        // A lock file that root created here would be inaccessible to the user that the peer runs as.
        FileChannel lock = Files.exists(directory.resolve(DataDirectory.LOCK)) ? DataDirectory.lock(directory) : null;
        try (lock) {
            requireCluster(directory, clusterId);
            return setAside(directory);
        }
    }

    /** Returns whether a peer has used the directory, even if its identity is lost. */
    static boolean isOfPeer(Path directory) {
        return new IdentityFile(directory).exists()
                || Files.exists(directory.resolve(DataDirectory.LOCK))
                        && Stream.of(DataDirectory.RAFT, DataDirectory.STORE)
                                .map(directory::resolve)
                                .anyMatch(Files::isDirectory);
    }

    /**
     * Returns whether the directory contains the files of an earlier reset, and no peer state outside them. Any other
     * files in it were already there while a peer used the directory.
     */
    static boolean isComplete(Path directory) throws IOException {
        List<String> names = DurableFiles.names(directory);
        return names.stream().anyMatch(DirectoryReset::isSetAside)
                && names.stream().noneMatch(DataDirectory::isState);
    }

    /** Returns whether this entry of a data directory holds the files of an earlier reset. */
    static boolean isSetAside(String name) {
        return name.startsWith(PREFIX);
    }

    private static void requireCluster(Path directory, long clusterId) throws IOException, StartRefusedException {
        long local = clusterOf(new IdentityFile(directory));
        if (local != 0 && local != clusterId) {
            throw new StartRefusedException(directory + " belongs to cluster " + Long.toHexString(local)
                    + ", but --endpoints reach cluster " + Long.toHexString(clusterId)
                    + "; nothing was changed. Correct --endpoints, or give the peer another, empty directory");
        }
    }

    /**
     * Returns the directory's cluster id, or 0 if it is unknown. A corrupt identity file is not an error here, because
     * it is one of the reasons for a reset.
     */
    private static long clusterOf(IdentityFile file) throws IOException {
        try {
            return file.exists() ? file.read().clusterId() : 0;
        } catch (StartRefusedException corrupt) {
            return 0;
        }
    }

    private static Path setAside(Path directory) throws IOException {
        List<String> names = DurableFiles.names(directory).stream()
                .filter(DataDirectory::isState)
                .toList();
        int number = 1;
        while (Files.exists(directory.resolve(PREFIX + number))) {
            number++;
        }
        Path aside = OwnerOnly.create(directory.resolve(PREFIX + number));
        for (String name : names) {
            DurableFiles.rename(directory.resolve(name), aside.resolve(name));
        }
        return aside;
    }
}
