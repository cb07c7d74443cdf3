package io.cairn.log.disk;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.DiskSpace;
import io.cairn.log.DiskSpace.Level;
import io.cairn.log.DiskWatermarks;
import io.cairn.log.FailStop;
import io.cairn.log.SnapshotControl;
import io.cairn.log.disk.FreeSpace.DirectoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors free disk space on its own thread. Logs level changes and triggers log purges; {@link DiskPressure} does the
 * rest. Releases the reserve as a last resort, and rebuilds it when there is room.
 */
public final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    /** A writer at 500 MB/s uses at most 25 MB between two checks; a check is four system calls. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** With this much free, checks are less frequent: a writer at 500 MB/s uses a fortieth of it between two. */
    private static final long ROOMY_BYTES = 4L << 30;

    private static final Duration ROOMY_POLL_INTERVAL = Duration.ofMillis(200);

    /** Minimum interval between snapshots taken to free space, unless the level worsens. */
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(15);

    /** Backoff after a rebuild fails for lack of space. */
    private static final Duration REBUILD_AFTER = Duration.ofSeconds(10);

    /** Half a second: how long to wait for whatever is filling the disk to use up the rest. */
    private static final int WAIT_POLLS = 10;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** A drop in free space between two checks that exceeds what the peer itself writes. */
    private static final long FAST_BYTES = 8L << 20;

    private static final int MIB_SHIFT = 20;

    private final LevelRule rule;
    private final FreeSpace disk;
    private final Reserve reserve;
    private final SnapshotControl snapshots;
    private final LongSupplier applied;
    private final FailStop failStop;
    private final Thread thread;
    private Runnable looked = () -> {};
    private volatile DiskSpace space;
    private volatile boolean closed;
    private volatile boolean purging;
    private volatile boolean seemsFull;
    private long lastUsable = FreeSpace.UNKNOWN;
    private int looksWhileLow;

    /** A snapshot started now may run out of space, after which the store rejects writes. */
    private boolean fallsFast;

    private long purgedAt = -1;
    private long nextPurge = System.nanoTime();
    private long nextBuild = System.nanoTime();

    /**
     * Checks the disk once, so that a reading is available immediately.
     *
     * @param applied index of the last entry that changed the state: without a newer one a snapshot frees no space
     * @throws IOException if the reserve of an earlier run cannot be read or deleted
     */
    public DiskWatch(
            DiskWatermarks marks, Path dataDir, SnapshotControl snapshots, LongSupplier applied, FailStop failStop)
            throws IOException {
        this(
                marks,
                DirectoryDisk.of(dataDir),
                new Reserve(dataDir, marks.reserveBytes()),
                snapshots,
                applied,
                failStop);
    }

    DiskWatch(
            DiskWatermarks marks,
            FreeSpace disk,
            Reserve reserve,
            SnapshotControl snapshots,
            LongSupplier applied,
            FailStop failStop)
            throws IOException {
        this.rule = new LevelRule(marks);
        this.disk = disk;
        this.reserve = reserve;
        this.snapshots = snapshots;
        this.applied = applied;
        this.failStop = failStop;
        this.space = new DiskSpace(disk.usableBytes(), disk.totalBytes(), reserve.held(), Level.OK);
        this.thread = DaemonThreads.of("disk-watch", this::run);
        measure();
    }

    /**
     * Call once snapshots can be taken.
     *
     * @param afterPoll called after every check, on the monitoring thread
     */
    public void start(Runnable afterPoll) {
        looked = afterPoll;
        thread.start();
    }

    /** The result of the latest check. Thread-safe. */
    public DiskSpace space() {
        return space;
    }

    /** Starts or stops simulating a full disk, from the next check on. For tests; thread-safe. */
    public void seemFull(boolean full) {
        seemsFull = full;
    }

    private long usableBytes() {
        return seemsFull ? 0 : disk.usableBytes();
    }

    private boolean isNearlyFull() {
        return space.level().compareTo(Level.REFUSING) >= 0;
    }

    boolean has(long bytes) {
        return space.freeBytes() >= bytes;
    }

    private void run() {
        try {
            while (!closed) {
                boolean worse = measure();
                if (space.level().compareTo(Level.PURGING) >= 0 && !fallsFast) {
                    purge(worse);
                }
                rebuild();
                looked.run();
                boolean roomy = space.level() == Level.OK && space.freeBytes() > ROOMY_BYTES;
                LockSupport.parkNanos((roomy ? ROOMY_POLL_INTERVAL : POLL_INTERVAL).toNanos());
            }
        } catch (IOException | RuntimeException unexpected) {
            if (!closed) {
                failStop.stop("watching the disk", unexpected);
            }
        }
    }

    /** Checks the disk; returns whether the level has worsened since the previous check. */
    boolean measure() throws IOException {
        long usable = usableBytes();
        if (usable == FreeSpace.UNKNOWN) {
            // If the directories are gone, so is the log, and that stops the peer.
            return false;
        }
        if (isReserveNeeded(usable)) {
            reserve.release();
            LOG.error(
                    "only {} MiB of the disk are free: gave up the reserve of {} MiB so that the log can go on",
                    mib(usable),
                    mib(reserve.bytes()));
            usable = usableBytes();
        }
        fallsFast = space.freeBytes() - usable > FAST_BYTES;
        Level before = space.level();
        Level now = rule.next(before, Math.max(0, usable - reserve.missing()));
        space = new DiskSpace(usable, disk.totalBytes(), reserve.held(), now);
        if (now != before) {
            tell(now, now.compareTo(before) > 0);
        }
        return now.compareTo(before) > 0;
    }

    /**
     * The reserve is released as late as possible, since whatever is filling the disk would consume it too. So wait for
     * that writer to stop, which shows as no change between two checks.
     */
    private boolean isReserveNeeded(long usable) {
        boolean low = reserve.held() > 0 && usable < Math.min(reserve.bytes(), StartSpace.NEEDED_BYTES);
        boolean still = usable == lastUsable;
        lastUsable = usable;
        looksWhileLow = low ? looksWhileLow + 1 : 0;
        return low && (still || looksWhileLow > WAIT_POLLS);
    }

    private void tell(Level now, boolean worse) {
        long free = mib(space.freeBytes());
        long total = mib(space.totalBytes());
        DiskWatermarks marks = rule.marks();
        switch (now) {
            case OK -> LOG.info("the disk has room again: {} of {} MiB are free", free, total);
            case LOW -> LOG.warn("the disk is low: {} of {} MiB are free", free, total);
            case PURGING ->
                LOG.warn(
                        "the disk is low: {} of {} MiB are free; {}, and purging the log before it is due",
                        free,
                        total,
                        worse ? "taking a snapshot" : "writes are taken again");
            case REFUSING ->
                LOG.error(
                        "the disk is nearly full: {} of {} MiB are free; until {} are, this peer leads only if no other can, and"
                                + " a cluster without a majority that has room refuses writes",
                        free,
                        total,
                        mib(LevelRule.clearBytes(marks.refuseBytes())));
            case FULL ->
                LOG.error(
                        "the disk is full: {} of {} MiB are free; this peer takes no more entries while the others can do"
                                + " without it, and catches up when there is room",
                        free,
                        total);
        }
    }

    private static long mib(long bytes) {
        return bytes >> MIB_SHIFT;
    }

    /** Skipped if there is no room for a snapshot: the store rejects writes after one runs out of space. */
    private void purge(boolean worse) {
        long index = applied.getAsLong();
        if (purging
                || !has(StartSpace.NEEDED_BYTES)
                || index == purgedAt
                || (!worse && System.nanoTime() - nextPurge < 0)) {
            return;
        }
        purging = true;
        purgedAt = index;
        nextPurge = System.nanoTime() + PURGE_INTERVAL.toNanos();
        snapshots.create().whenComplete((created, failure) -> {
            purging = false;
            if (failure != null && !closed) {
                LOG.warn("no snapshot to make room on the disk: {}", failure.toString());
            }
        });
    }

    /** Skipped while the disk is nearly full: in-flight writes need the space more. */
    private void rebuild() {
        long left = space.freeBytes() - reserve.missing();
        if (reserve.missing() == 0
                || isNearlyFull()
                || left < LevelRule.clearBytes(reserve.bytes())
                || System.nanoTime() - nextBuild < 0) {
            return;
        }
        try {
            reserve.build();
            LOG.info("reserved {} MiB of the disk", mib(reserve.bytes()));
        } catch (IOException e) {
            nextBuild = System.nanoTime() + REBUILD_AFTER.toNanos();
            LOG.warn("could not reserve {} MiB of the disk: {}", mib(reserve.bytes()), e.toString());
        }
    }

    /** Nothing is written after this returns. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
