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

/** Provides memory and files to the {@link Spool}s of a port. Thread-safe. */
public final class Spools {
    /**
     * One response may use the memory budget divided by this value, so that most memory remains for other responses.
     */
    private static final int SHARE_OF_ONE = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Spools.class);

    /**
     * Closes spool files, because freeing a large file takes the kernel too long for an event loop. The disk budget
     * bounds the queue, and the thread exits when it is idle.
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

    /** Creates an empty spool that fails immediately if it needs disk space and none is available. */
    public Spool create() {
        return create(() -> false);
    }

    /**
     * Creates an empty spool that can wait for disk space.
     *
     * @param awaitSpace called when disk space is short; may block, and returns whether to try again
     */
    public Spool create(BooleanSupplier awaitSpace) {
        return new Spool(this, awaitSpace);
    }

    public Budget disk() {
        return disk;
    }

    Budget memory() {
        return memory;
    }

    /**
     * Returns whether memory usage exceeds 1.5 times the budget. At twice the budget, the peer begins to close
     * connections. Even small responses must therefore move to disk now, or the unread responses of one client could
     * cause other clients to be disconnected.
     */
    boolean isNearlyOverdrawn() {
        return memory.used() > memory.limit() + memory.limit() / 2;
    }

    /** Returns whether at least half of the memory is unused. */
    public boolean isHalfFree() {
        return memory.used() <= memory.limit() / 2;
    }

    /** Returns the memory limit for one spool; a larger spool moves to a file. */
    public long memoryBytesOfOne() {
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

    /**
     * Opens a temporary file that only the owner can read. The file is unlinked as soon as it is open, so a crash
     * leaves nothing behind.
     */
    FileChannel openFile() throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory, "spool", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
