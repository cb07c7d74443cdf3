package io.cairn.etcd.budget;

import java.nio.file.Path;
import java.util.function.LongUnaryOperator;

/**
 * Where responses that do not fit in memory are kept.
 *
 * @param limit gives the bytes that spools may have from those that they have now
 */
public record SpoolDisk(Path directory, LongUnaryOperator limit) {
    /** All free space of the directory's disk, except for the given bytes. */
    public static SpoolDisk keepingFree(Path directory, long bytes) {
        return new SpoolDisk(directory, used -> Math.max(0, directory.toFile().getUsableSpace() + used - bytes));
    }
}
