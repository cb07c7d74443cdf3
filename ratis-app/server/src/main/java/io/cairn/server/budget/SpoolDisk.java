package io.cairn.server.budget;

import io.cairn.consensus.ConsensusOptions;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;

/**
 * The directory and the disk space limit for responses that do not fit in memory.
 *
 * @param limit a function from the disk space that spools use now to the space that they may use, in bytes
 */
public record SpoolDisk(Path directory, LongUnaryOperator limit) {
    /**
     * Lets spools use the free space of the data directory's disk, but keeps 1.5 times {@code --disk-refuse-bytes}
     * free. That flag is the free space below which the peer rejects writes.
     */
    public static SpoolDisk of(ConsensusOptions consensus) {
        Path directory = consensus.dataDir();
        long bytes = consensus.disk().refuseBytes() / 2 * 3;
        return new SpoolDisk(directory, used -> Math.max(0, directory.toFile().getUsableSpace() + used - bytes));
    }
}
