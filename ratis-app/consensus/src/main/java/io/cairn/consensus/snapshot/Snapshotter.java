package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.ApplyGaps;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.ratis.storage.PurgeableRaftLog;
import io.cairn.consensus.snapshot.SnapshotSchedule.ApplyPoint;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link SnapshotSchedule}: takes snapshots while entries are being applied, and purges the Raft log.
 * All changes to the snapshot directory run on its scheduler. Thread-safe, except where stated.
 */
public final class Snapshotter implements SnapshotRequests {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

    /** Time for Ratis to process a purge and delete the files. */
    static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);

    /**
     * Timeout for a snapshot install, which may wait for a snapshot in progress and take a snapshot itself. Beyond this
     * time, the disk is assumed to hang.
     */
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);

    /** Time to finish a snapshot in progress and take a final snapshot. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The longest time that a receiver should spend replaying the entries after a transferred snapshot. If the replay
     * would take longer, this peer first takes a new snapshot, which itself takes about this long.
     */
    private static final Duration REPLAY_AFTER_TRANSFER_MAX = Duration.ofMillis(50);

    /** @param gaps how long work waited for the apply thread while the snapshot was written */
    record Taken(Snapshot snapshot, long tookMicros, ApplyGaps gaps) {}

    private final LocalState state;
    private final PurgeableRaftLog raftLog;
    private final SnapshotSchedule schedule;
    private final LongConsumer longestGapMicros;
    private final FailStop failStop;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Retries snapshots;
    private final Retries purges;
    private final AtomicInteger abandoned = new AtomicInteger();

    /** Limits how often failures are logged. A failure can recur ten times per second, and its stack trace is long. */
    private final LogInterval failureLogInterval;

    /** The result of the final task, or null until shutdown begins. */
    private @Nullable CompletableFuture<Boolean> stopped;

    /**
     * @param longestGapMicros the consumer of the longest wait for the apply thread during each snapshot
     * @param scheduler the scheduler for blocking tasks, which is closed at shutdown
     */
    Snapshotter(
            LocalState state,
            PurgeableRaftLog raftLog,
            SnapshotSchedule schedule,
            LongConsumer longestGapMicros,
            FailStop failStop,
            Clock clock,
            Scheduler scheduler) {
        this.state = state;
        this.raftLog = raftLog;
        this.schedule = schedule;
        this.longestGapMicros = longestGapMicros;
        this.failStop = failStop;
        this.clock = clock;
        this.scheduler = scheduler;
        this.snapshots = new Retries(clock);
        this.purges = new Retries(clock);
        this.failureLogInterval = LogInterval.immediate(clock);
    }

    /** Starts polling the schedule. Call once the Raft log exists. */
    void start() {
        scheduler.every(SnapshotSchedule.POLL_INTERVAL, this::poll);
    }

    private void poll() {
        if (isStopped()) {
            return;
        }
        try {
            if (raftLog.files().exists()) {
                snapshotAndPurge();
            } else {
                // A peer without its Raft log must not vote, and Ratis would notice only at its next segment.
                failStop.stop(
                        "the Raft log was deleted under the running peer",
                        new NoSuchFileException(raftLog.files().directory().toString()));
            }
        } catch (IOException | RuntimeException | Error e) {
            // The next poll retries. If it keeps failing, the Raft log fills up and writes are rejected.
            if (failureLogInterval.tryAcquire()) {
                LOG.error("snapshot or Raft log purge failed: {}", e.toString(), e);
            }
        }
    }

    private void snapshotAndPurge() throws IOException {
        measure();
        long unreadable = raftLog.unreadableIndex();
        if (unreadable > 0 && unreadable <= state.applied().index()) {
            purgeUnreadable(unreadable);
        }
        try {
            if (snapshots.isPending() ? !snapshots.mustWait() : schedule.isDue(state.applied())) {
                take();
            }
        } finally {
            // On a full disk, the purge may be what the snapshot needs to succeed.
            EntryId target = schedule.purgeTarget(state.applied());
            if (target == null) {
                purges.succeeded();
            } else {
                purge(target);
            }
        }
    }

    /** Tells the schedule the sizes of the Raft log and of the store. Call only on the scheduler. */
    void measure() throws IOException {
        long appliedBytes = state.applied().bytes();
        schedule.raftLogMeasured(raftLog.files().bytes(), appliedBytes);
        Snapshot newest = state.snapshots().newest();
        schedule.storeMeasured(newest == null ? 0 : newest.bytes());
    }

    /** Returns why snapshots or purges keep failing, if they do. */
    public Optional<SnapshotFailure> failure() {
        return snapshots.lasting().or(purges::lasting);
    }

    /**
     * Purges a corrupt part of the Raft log, after taking a snapshot if necessary. A follower that needs the purged
     * entries then receives the snapshot instead. The store has applied those entries, so nothing is lost. Retention
     * holds are ignored, since they would keep the corrupt segment.
     */
    private void purgeUnreadable(long index) throws IOException {
        if (schedule.isBehind(state.applied())) {
            take();
        }
        EntryId target = schedule.newestUnpurged();
        if (target != null) {
            purge(target);
            LOG.warn(
                    "entry {} of the Raft log is corrupt or unreadable, so the Raft log was purged up to snapshot {};"
                            + " no data is lost, but check this peer's disk",
                    index,
                    target);
        }
    }

    /**
     * Takes a snapshot. Returns null if an install superseded the snapshot, or nothing is applied yet. Call only on the
     * scheduler.
     */
    @Nullable
    Taken take() throws IOException {
        try {
            Taken taken = takeAndRetire();
            snapshots.succeeded();
            return taken;
        } catch (IOException | RuntimeException e) {
            snapshots.failed(e);
            throw e;
        }
    }

    private @Nullable Taken takeAndRetire() throws IOException {
        int abandonedBefore = abandoned.get();
        ApplyPoint applied = state.applied();
        long start = clock.nanoTime();
        Snapshot snapshot = null;
        ApplyGaps gaps;
        state.progress().meter().countGaps();
        try {
            snapshot = applied.index() == 0 ? null : write(applied.lastIncluded(), abandonedBefore);
        } finally {
            gaps = state.progress().meter().countedGaps();
            longestGapMicros.accept(gaps.longestMicros());
            if (snapshot == null) {
                schedule.notTaken();
            }
        }
        if (snapshot == null) {
            return null;
        }
        schedule.taken(applied, Duration.ofNanos(clock.nanoTime() - start));
        state.snapshots().retire();
        long took = clock.nanoTime() - start;
        LOG.info(
                "snapshot {} at revision {}: {} bytes in {} ms",
                snapshot.lastIncluded(),
                snapshot.manifest().info().revision(),
                snapshot.bytes(),
                TimeUnit.NANOSECONDS.toMillis(took));
        return new Taken(snapshot, TimeUnit.NANOSECONDS.toMicros(took), gaps);
    }

    private @Nullable Snapshot write(EntryId lastIncluded, int abandonedBefore) throws IOException {
        long revision = state.store().cluster().revision();
        SnapshotInfo info = new SnapshotInfo(
                lastIncluded.term(),
                lastIncluded.index(),
                revision,
                clock.currentTimeMillis(),
                state.clusterId().getAsLong());
        Snapshot snapshot = state.snapshots()
                .take(
                        info,
                        files -> stopIfCorrupt(() -> state.store().updateCheckpoint(files, lastIncluded)),
                        () -> abandoned.get() != abandonedBefore);

        if (snapshot == null) {
            LOG.info("snapshot {} abandoned for an install or a shutdown", lastIncluded);
        }
        return snapshot;
    }

    /**
     * Writes a checkpoint of the store. If the store is corrupt, this method stops the peer immediately, while the
     * store can still be rebuilt from the earlier snapshots and the Raft log.
     */
    private void stopIfCorrupt(Task checkpoint) throws IOException {
        try {
            checkpoint.run();
        } catch (FaultException fault) {
            failStop.stop(String.valueOf(fault.getMessage()), fault);
            // The fault is handled. To a client that requested the snapshot, this peer is unavailable.
            throw new UnavailableException(UnavailableException.Reason.STOPPED);
        }
    }

    /** Lets Ratis delete the Raft log segments up to a durable snapshot. Call only on the scheduler. */
    void purge(EntryId target) throws IOException {
        state.progress().purgeLimit().raise(target);
        CrashPoint.PURGE_ALLOWED.reached();
        try {
            Blocking.get(raftLog.purge(PURGE_TIMEOUT), PURGE_TIMEOUT, "Raft log purge failed for snapshot " + target);
        } catch (IOException e) {
            purges.failed(e);
            throw e;
        }
        purges.succeeded();
        CrashPoint.PURGED.reached();
        schedule.purged(target);
    }

    @Override
    public void corruptionFound(Snapshot snapshot, CorruptSnapshotException found) {
        replace(snapshot, found);
    }

    /**
     * Sets a corrupt snapshot aside. A snapshot shares tables with the live store, so this stops the peer if the store
     * is corrupt too, and otherwise takes a new snapshot. The entries that the corrupt snapshot covers may already be
     * purged. That is safe, because taking the snapshot flushed them to the live store.
     */
    CompletableFuture<Boolean> replace(Snapshot snapshot, CorruptSnapshotException found) {
        return run("could not replace the corrupt snapshot", () -> {
            LOG.error("snapshot {} is corrupt and was set aside: {}", snapshot.lastIncluded(), found.getMessage());
            try {
                state.snapshots().quarantine(snapshot, found.file());
                state.store().verifyFile(found.file());
                LOG.warn("the live store is intact; taking a new snapshot");
                take();
            } catch (FaultException fault) {
                failStop.stop(String.valueOf(fault.getMessage()), fault);
            }
        });
    }

    /**
     * Takes a snapshot early if there is none at this index or later, or if the receiver would have much to replay
     * after the newest.
     */
    @Override
    public CompletableFuture<?> wanted(long index) {
        if (!lacksSnapshot(index)) {
            return CompletableFuture.completedFuture(null);
        }
        return run("could not take the snapshot that another peer requested", () -> {
            if (lacksSnapshot(index)) {
                take();
            }
        });
    }

    private boolean lacksSnapshot(long index) {
        long newest = state.snapshots().newestIndex();
        long applied = state.applied().index();
        return index <= applied
                && (newest < index || state.replayTime(applied - newest).compareTo(REPLAY_AFTER_TRANSFER_MAX) > 0);
    }

    /** Installs the snapshot that was received from another peer. The Raft log must be closed. Blocks. */
    public void replaceStore() throws IOException {
        abandon();
        Blocking.get(submit(this::continueFromReceived), INSTALL_TIMEOUT, "cannot install the snapshot");
    }

    private EntryId continueFromReceived() throws IOException {
        EntryId from = state.received().publish();
        state.progress().installed(from);
        schedule.installed(new ApplyPoint(from, state.applied().bytes()));
        run("could not delete old snapshots", state.snapshots()::retire);
        return from;
    }

    /** Abandons any snapshot in progress, because an install replaces its state. */
    void abandon() {
        abandoned.incrementAndGet();
    }

    /** Stops after a final snapshot, so that the next startup has nothing to replay. Blocks. */
    void stop() {
        stopAfter(() -> {
            if (schedule.isBehind(state.applied())) {
                take();
            }
        });
    }

    /** Stops without a final snapshot. Blocks. */
    void halt() {
        abandon();
        stopAfter(() -> {});
    }

    private void stopAfter(Task task) {
        CompletableFuture<Boolean> last;
        synchronized (this) {
            if (stopped == null) {
                stopped = run("the final snapshot failed; the next startup replays the Raft log", task);
            }
            last = stopped;
        }
        try (scheduler) {
            Blocking.get(last, STOP_TIMEOUT, "stopped waiting for a snapshot");
        } catch (IOException e) {
            LOG.warn("{}", e.getMessage());
            // The scheduler has dropped the task, so a later call must not wait for it again.
            last.complete(false);
        }
    }

    private synchronized boolean isStopped() {
        return stopped != null;
    }

    /** Runs a task on the scheduler. Fails with {@link UnavailableException} once shutdown has begun. */
    synchronized <T> CompletableFuture<T> submit(Blocking.Call<T> task) {
        return stopped == null
                ? Blocking.submit(scheduler, task)
                : CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.STOPPED));
    }

    /** Completes on the scheduler after a delay. It never completes if this peer stops first. */
    CompletableFuture<Void> delay(Duration delay) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        scheduler.schedule(delay, () -> passed.complete(null));
        return passed;
    }

    /** Like {@link #submit}, but logs a failure. Completes with whether the task succeeded. */
    private CompletableFuture<Boolean> run(String failure, Task task) {
        return submit(() -> {
            try {
                task.run();
                return true;
            } catch (IOException | RuntimeException e) {
                LOG.warn(failure, e);
                return false;
            }
        });
    }

    private interface Task {
        void run() throws IOException;
    }
}
