package io.cairn.consensus.disk;

import io.cairn.consensus.DiskWatermarks;
import io.cairn.consensus.disk.FreeSpace.DirectoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Computes how much of the data directory's disk a snapshot transfer may use. The rest is kept for the reserve file and
 * as headroom, so that this peer neither runs out of space nor makes the cluster reject writes. Thread-safe.
 */
public record TransferSpace(FreeSpace disk, DiskWatermarks marks, Path dataDir) {

    public static TransferSpace of(DiskWatermarks marks, Path dataDir) {
        return new TransferSpace(DirectoryDisk.of(dataDir), marks, dataDir);
    }

    /** Returns the bytes available now, or {@link Long#MAX_VALUE} if unknown. */
    public long bytes() {
        long usable = disk.usableBytes();
        if (usable == FreeSpace.UNKNOWN) {
            return Long.MAX_VALUE;
        }
        long kept = Math.max(DiskLevelPolicy.clearBytes(marks.refuseBytes()), StartupSpace.NEEDED_BYTES);
        return Math.max(0, usable - kept - reserveMissing());
    }

    /** Returns the bytes missing from the reserve, which may have been released or not built yet. */
    private long reserveMissing() {
        try {
            return Math.max(0, marks.reserveBytes() - Files.size(dataDir.resolve(ReserveFile.NAME)));
        } catch (IOException none) {
            return marks.reserveBytes();
        }
    }
}
