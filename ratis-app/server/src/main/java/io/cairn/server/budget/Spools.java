package io.cairn.server.budget;

import io.cairn.common.concurrent.DaemonThreads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the {@link Spool}s of a port get their memory and their files. Thread-safe. */
public final class Spools {
    /**
     * Divides the memory budget to give the limit for one response, so that most memory remains for other responses.
     */
    private static final int SHARE_OF_ONE = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Spools.class);

    /**
     * Freeing a large file takes the kernel too long for an event loop. The disk budget bounds the queue, and the thread
     * ends when it is idle.
     */
    private static final Executor CLOSER = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named("cairn-spool-closer"));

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

    /** Whether small responses that clients do not read are about to get the connections of other clients closed. */
    boolean isNearlyOverdrawn() {
        return memory.used() > memory.limit() + memory.limit() / 2;
    }

    /** The memory limit for one spool; a larger spool moves to a file. */
    long memoryBytesOfOne() {
        return memory.limit() / SHARE_OF_ONE;
    }

    /** Closes a spool's file, if it has one, and then returns its disk space. */
    void discard(@Nullable FileChannel file, long chargedBytes) {
        if (chargedBytes > 0) {
            CLOSER.execute(() -> {
                try {
                    if (file != null) {
                        file.close();
                    }
                } catch (IOException e) {
                    LOG.debug("closing a spool file failed", e);
                }
                disk.release(chargedBytes);
            });
        }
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
