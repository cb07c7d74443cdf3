package io.cairn.consensus.disk;

import io.cairn.consensus.disk.FreeSpace.DirectoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Checks that there is enough disk space for startup. A peer that fails the check can be restarted once space has been
 * freed.
 */
public final class StartupSpace {
    /** Space for the next Raft log file and for what the store writes when it opens. */
    static final long NEEDED_BYTES = 16L << 20;

    private StartupSpace() {}

    /**
     * Checks the free space, and releases the reserve if necessary. No other process may be using the data directory.
     *
     * @return a one-line message for the operator, or null if there is enough space or free space is not known yet
     */
    public static @Nullable String lacking(Path dataDir) {
        FreeSpace disk = DirectoryDisk.of(dataDir);
        if (isEnough(disk.usableBytes()) || (released(dataDir) && isEnough(disk.usableBytes()))) {
            return null;
        }
        return "not enough free space on the disk of " + dataDir + ": " + (disk.usableBytes() >> 10)
                + " KiB are free, but startup needs " + (NEEDED_BYTES >> 10)
                + " KiB; free some space and restart the peer";
    }

    private static boolean isEnough(long usable) {
        return usable == FreeSpace.UNKNOWN || usable >= NEEDED_BYTES;
    }

    private static boolean released(Path dataDir) {
        try {
            return Files.deleteIfExists(dataDir.resolve(ReserveFile.NAME));
        } catch (IOException e) {
            // Treat a reserve that cannot be deleted as absent.
            return false;
        }
    }
}
