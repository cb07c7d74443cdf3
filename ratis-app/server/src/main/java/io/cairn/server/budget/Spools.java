package io.cairn.server.budget;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

/** Where the {@link Spool}s of a port get their memory and their files. Thread-safe. */
public final class Spools {
    /** One response leaves most of the memory to the others. */
    private static final int SHARE_OF_ONE = 4;

    private final Budget memory;
    private final Budget disk;
    private final Path directory;

    Spools(Budget memory, SpoolDisk disk) {
        this.memory = memory;
        this.directory = disk.directory();
        this.disk = new Budget("spool", disk.limit());
    }

    /** An empty spool that fails at once if it needs disk space and there is none. */
    public Spool create() {
        return create(() -> false);
    }

    /** @param awaitSpace called when disk space is short; may block, and returns whether to try again */
    public Spool create(BooleanSupplier awaitSpace) {
        return new Spool(this, awaitSpace);
    }

    public Budget disk() {
        return disk;
    }

    Budget memory() {
        return memory;
    }

    /** A larger spool moves to a file. */
    long memoryBytesOfOne() {
        return memory.limit() / SHARE_OF_ONE;
    }

    /** The file is readable by the owner only, and has no name once it is open, so a crash leaves nothing behind. */
    FileChannel openFile() throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory, "spool", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
