package io.cairn.server.budget;

import io.cairn.consensus.ConsensusOptions;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;

/**
 * Where responses that do not fit in memory are kept.
 *
 * @param limit gives the bytes that spools may have from those that they have now
 */
public record SpoolDisk(Path directory, LongUnaryOperator limit) {
    /** The free space of the data directory's disk, short of the level at which the peer would reject writes. */
    public static SpoolDisk of(ConsensusOptions consensus) {
        Path directory = consensus.dataDir();
        long bytes = consensus.disk().refuseBytes() / 2 * 3;
        return new SpoolDisk(directory, used -> Math.max(0, directory.toFile().getUsableSpace() + used - bytes));
    }
}
