package io.cairn.consensus.disk;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.DiskWatermarks;
import io.cairn.consensus.FailStop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors free disk space. Logs level changes and triggers Raft log purges; {@link DiskPressure} handles the other
 * reactions. Also manages the reserve, which is a file that sets disk space aside for the Raft log. Releases the
 * reserve as a last resort, and rebuilds it when there is space.
 */
public final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    /**
     * The interval between checks unless there is ample free space. A writer at 500 MB/s uses at most 25 MB in this
     * time. A check costs four system calls.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /**
     * The free space above which checks are less frequent. A writer at 500 MB/s uses an eighth of this space between
     * two such checks.
     */
    private static final long AMPLE_BYTES = 4L << 30;

    private static final Duration AMPLE_POLL_INTERVAL = Duration.ofSeconds(1);

    /** The delay before retrying a rebuild of the reserve that failed for lack of space. */
    private static final Duration REBUILD_BACKOFF = Duration.ofSeconds(10);

    /**
     * The maximum number of polls (half a second) by which the release of the reserve is delayed while another writer
     * is still filling the disk. See {@link #isReserveNeeded}.
     */
    private static final int WAIT_POLLS = 10;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The drop in free space between two checks above which the disk counts as filling fast. The peer itself does not
     * write that fast.
     */
    private static final long FAST_BYTES = 8L << 20;

    private static final int MIB_SHIFT = 20;

    private final DiskLevelPolicy policy;
    private final FreeSpace disk;
    private final ReserveFile reserve;
    private final EarlyPurge purge;
    private final Consumer<DiskSpace> listener;
    private final FailStop failStop;
    private final Clock clock;
    private final Scheduler scheduler;

    /** Held during a poll, so that {@link #close} can wait for it. */
    private final Lock polling = new ReentrantLock();

    private volatile DiskSpace space;
    private volatile boolean closed;
    private volatile boolean simulateFull;
    private long lastUsable = FreeSpace.UNKNOWN;
    private int pollsWhileLow;
    private boolean fallsFast;
    private long nextBuild;

    /**
     * Checks the disk once, so that a reading is available immediately.
     *
     * @param listener receives the result of every check, the first before this constructor returns
     * @param scheduler runs the checks, which may block; closed with this watch
     * @throws IOException if the reserve of an earlier run cannot be read or deleted
     */
    public DiskWatch(
            DiskWatermarks marks,
            Path dataDir,
            FreeSpace disk,
            EarlyPurge purge,
            Consumer<DiskSpace> listener,
            FailStop failStop,
            Clock clock,
            Scheduler scheduler)
            throws IOException {
        this.policy = new DiskLevelPolicy(marks);
        this.disk = disk;
        this.reserve = new ReserveFile(dataDir, marks.reserveBytes());
        this.purge = purge;
        this.listener = listener;
        this.failStop = failStop;
        this.clock = clock;
        this.scheduler = scheduler;
        this.nextBuild = clock.nanoTime();
        this.space = new DiskSpace(disk.usableBytes(), disk.totalBytes(), reserve.held(), Level.OK);
        measure();
        listener.accept(space);
    }

    /** Starts the periodic checks. Call once snapshots can be taken. */
    public void start() {
        scheduler.execute(this::poll);
    }

    /** Returns the result of the latest check. Thread-safe. */
    public DiskSpace space() {
        return space;
    }

    /** Starts or stops simulating a full disk, from the next check on. For tests; thread-safe. */
    public void simulateFull(boolean full) {
        simulateFull = full;
    }

    private long usableBytes() {
        return simulateFull ? 0 : disk.usableBytes();
    }

    private void poll() {
        polling.lock();
        try {
            if (!closed) {
                check();
                boolean idle = space.level() == Level.OK && space.freeBytes() > AMPLE_BYTES;
                scheduler.schedule(idle ? AMPLE_POLL_INTERVAL : POLL_INTERVAL, this::poll);
            }
        } catch (IOException | RuntimeException unexpected) {
            if (!closed) {
                failStop.stop("watching the disk", unexpected);
            }
        } finally {
            polling.unlock();
        }
    }

    private void check() throws IOException {
        if (measure()) {
            purge.expedite();
        }
        // An early purge takes a snapshot. Request it only if the snapshot fits, because the store rejects writes once
        // a snapshot has run out of space.
        boolean snapshotFits = !fallsFast && space.freeBytes() >= StartupSpace.NEEDED_BYTES;
        if (space.level().compareTo(Level.PURGING) >= 0 && snapshotFits) {
            purge.request();
        }
        rebuild();
        listener.accept(space);
    }

    /** Checks the disk; returns whether the level has worsened since the previous check. */
    boolean measure() throws IOException {
        long usable = usableBytes();
        if (usable == FreeSpace.UNKNOWN) {
            // The directories are gone. No action is needed here, because the loss of the Raft log stops the peer.
            return false;
        }
        if (isReserveNeeded(usable)) {
            reserve.release();
            LOG.error(
                    "only {} MiB of disk space are free: released the reserve of {} MiB so that the Raft log can be"
                            + " written",
                    mib(usable),
                    mib(reserve.bytes()));
            usable = usableBytes();
        }
        fallsFast = space.freeBytes() - usable > FAST_BYTES;
        Level before = space.level();
        Level now = policy.next(before, Math.max(0, usable - reserve.missing()));
        space = new DiskSpace(usable, disk.totalBytes(), reserve.held(), now);
        if (now != before) {
            logLevel(now, now.compareTo(before) > 0);
        }
        return now.compareTo(before) > 0;
    }

    /**
     * Returns whether the reserve must be released now. It is released as late as possible, since the writer that is
     * filling the disk would consume it too. This method therefore waits for that writer to stop, which shows as no
     * change between two checks.
     */
    private boolean isReserveNeeded(long usable) {
        boolean low = reserve.held() > 0 && usable < Math.min(reserve.bytes(), StartupSpace.NEEDED_BYTES);
        boolean unchanged = usable == lastUsable;
        lastUsable = usable;
        pollsWhileLow = low ? pollsWhileLow + 1 : 0;
        return low && (unchanged || pollsWhileLow > WAIT_POLLS);
    }

    private void logLevel(Level now, boolean worse) {
        long free = mib(space.freeBytes());
        long total = mib(space.totalBytes());
        DiskWatermarks marks = policy.marks();
        switch (now) {
            case OK -> LOG.info("the disk has enough free space again: {} of {} MiB are free", free, total);
            case LOW -> LOG.warn("disk space is low: {} of {} MiB are free", free, total);
            case PURGING ->
                LOG.warn(
                        "disk space is low: {} of {} MiB are free; {}, and purging the Raft log ahead of schedule",
                        free,
                        total,
                        worse ? "taking a snapshot" : "writes are accepted again");
            case REFUSING ->
                LOG.error(
                        "the disk is nearly full: {} of {} MiB are free; until {} MiB are free, this peer"
                                + " leads only if no other can,"
                                + " and the cluster rejects writes unless a majority has space",
                        free,
                        total,
                        mib(DiskLevelPolicy.clearBytes(marks.refuseBytes())));
            case FULL ->
                LOG.error(
                        "the disk is full: {} of {} MiB are free; this peer rejects entries while the others have a"
                                + " quorum without it, and catches up when space is freed",
                        free,
                        total);
        }
    }

    private static long mib(long bytes) {
        return bytes >> MIB_SHIFT;
    }

    /** Rebuilds the reserve. Skipped while the disk is nearly full: in-flight writes need the space more. */
    private void rebuild() {
        long left = space.freeBytes() - reserve.missing();
        if (reserve.missing() == 0
                || space.isNearlyFull()
                || left < DiskLevelPolicy.clearBytes(reserve.bytes())
                || clock.nanoTime() - nextBuild < 0) {
            return;
        }
        try {
            reserve.build();
            LOG.info("reserved {} MiB of the disk", mib(reserve.bytes()));
        } catch (IOException e) {
            nextBuild = clock.nanoTime() + REBUILD_BACKOFF.toNanos();
            LOG.warn("could not reserve {} MiB of the disk: {}", mib(reserve.bytes()), e.toString());
        }
    }

    /** Stops the checks, and waits for a check in progress so that nothing is written afterwards. */
    @Override
    public void close() {
        closed = true;
        try (scheduler) {
            if (polling.tryLock(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                polling.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
