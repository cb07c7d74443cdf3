package io.cairn.consensus.disk;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Times one small synchronous write per second. A hung disk blocks whichever thread writes next, but in an idle cluster
 * no thread writes. A dedicated write is therefore the only way to identify the disk as the cause of a stall.
 * Thread-safe.
 */
public final class DiskProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    /**
     * The interval between test writes. A busy peer syncs its commit index at the same rate, without a measurable cost.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * The number of recent writes that are compared. The fastest one is reported as the latency, so that a burst of
     * other I/O does not affect it.
     */
    private static final int SAMPLES = 3;

    /** Writes to the disk, and blocks until the write is durable. */
    @FunctionalInterface
    public interface Write {
        void run() throws IOException;
    }

    private final Write write;
    private final Clock clock;
    private final Scheduler scheduler;

    /** The durations of the latest writes. Confined to the scheduler. */
    private final long[] tookNanos = new long[SAMPLES];

    private int next;
    private volatile long fastestNanos;

    /** When the write in progress began; null if there is none. */
    private volatile @Nullable Long begunNanos;

    /** @param scheduler runs the writes, which may block forever; closed with this probe */
    public DiskProbe(Write write, Clock clock, Scheduler scheduler) {
        this.write = write;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Returns a write that updates the directory's modification time, which needs neither a file nor free space. */
    public static Write touching(Path directory, Clock clock) {
        return () -> {
            Files.setLastModifiedTime(directory, FileTime.fromMillis(clock.currentTimeMillis()));
            DurableFiles.sync(directory);
        };
    }

    public void start() {
        scheduler.schedule(INTERVAL, this::probe);
    }

    private void probe() {
        long begun = clock.nanoTime();
        begunNanos = begun;
        try {
            write.run();
        } catch (IOException e) {
            // The error is ignored here, because a failing disk stops the peer at its next real write.
            LOG.debug("the test write failed", e);
        }
        tookNanos[next] = clock.nanoTime() - begun;
        next = (next + 1) % SAMPLES;
        fastestNanos = Arrays.stream(tookNanos).min().orElseThrow();
        begunNanos = null;
        scheduler.schedule(INTERVAL, this::probe);
    }

    /** Returns how long the write in progress has taken so far; zero if there is none. */
    public Duration pending() {
        Long begun = begunNanos;
        return begun == null ? Duration.ZERO : Duration.ofNanos(clock.nanoTime() - begun);
    }

    /** Returns the duration of the fastest of the last three writes; zero until there have been three. */
    public Duration latency() {
        return Duration.ofNanos(fastestNanos);
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
