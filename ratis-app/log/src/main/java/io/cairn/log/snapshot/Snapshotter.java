package io.cairn.log.snapshot;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.ApplyGaps;
import io.cairn.log.FailStop;
import io.cairn.log.SnapshotControl;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.ratis.storage.PurgedLog;
import io.cairn.log.snapshot.SnapshotSchedule.Applied;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import io.cairn.statemachine.snapshot.IncomingSnapshot;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots concurrently with apply and purges the log. Its single thread owns the snapshot directory. */
public final class Snapshotter implements SnapshotControl, SnapshotService.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

    /** Time for Ratis to process a purge and delete the files. */
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** Logs a failure that recurs ten times a second only every ten seconds. */
    private static final int POLLS_PER_COMPLAINT = 100;

    private final SnapshotStore snapshots;
    private final Store store;
    private final ApplyProgress progress;
    private final PurgedLog log;
    private final SnapshotSchedule schedule;
    private final LongSupplier clusterId;
    private final FailStop failStop;
    private final LongConsumer heldUpMicros;
    private final ScheduledExecutorService thread;
    private final AtomicInteger abandoned = new AtomicInteger();
    private int failures;

    /** Apply gaps during the last snapshot. */
    private @Nullable ApplyGaps gaps;

    /** @param failStop is told when the log's files are gone; a peer without its log must not go on voting */
    public Snapshotter(
            SnapshotStore snapshots,
            Store store,
            ApplyProgress progress,
            PurgedLog log,
            SnapshotSchedule schedule,
            LongSupplier clusterId,
            FailStop failStop,
            LongConsumer heldUpMicros) {
        this.snapshots = snapshots;
        this.store = store;
        this.progress = progress;
        this.log = log;
        this.schedule = schedule;
        this.clusterId = clusterId;
        this.failStop = failStop;
        this.heldUpMicros = heldUpMicros;
        this.thread = DaemonThreads.scheduler("snapshotter");
    }

    /** Call once the log exists. */
    public void start() {
        thread.scheduleWithFixedDelay(
                this::poll,
                SnapshotSchedule.POLL_INTERVAL.toMillis(),
                SnapshotSchedule.POLL_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private Applied applied() {
        return new Applied(progress.lastIncluded(), progress.meter().bytes());
    }

    private void poll() {
        if (schedule.skipsPoll(applied())) {
            return;
        }
        try {
            if (!log.files().exists()) {
                gone();
                return;
            }
            schedule.logMeasured(log.files().bytes());
            try {
                if (schedule.isDue(applied())) {
                    take();
                }
            } finally {
                // On a full disk, this may be what the snapshot needs to succeed.
                Position purge = schedule.purgeTarget(applied());
                if (purge != null) {
                    purge(purge);
                }
            }
            failures = 0;
        } catch (IOException | RuntimeException | Error e) {
            // The next check retries; if it keeps failing, the log fills up and writes are rejected.
            if (failures++ % POLLS_PER_COMPLAINT == 0) {
                LOG.error("no snapshot or purge, tried {} times: {}", failures, e.toString(), e);
            }
        }
    }

    /** Ratis itself would notice only when it begins its next file. */
    private void gone() {
        Path directory = log.files().directory();
        failStop.stop("the log was deleted under the running peer", new NoSuchFileException(directory.toString()));
    }

    /** Null if an install superseded the snapshot or there is nothing to snapshot yet. */
    private @Nullable Snapshot take() throws IOException {
        progress.meter().countGaps();
        int before = abandoned.get();
        Applied applied = applied();
        Snapshot taken = null;
        try {
            taken = takeNow(applied.lastIncluded(), before);
        } finally {
            ApplyGaps counted = progress.meter().countedGaps();
            gaps = counted;
            heldUpMicros.accept(counted.longestMicros());
            if (taken == null) {
                schedule.notTaken();
            } else {
                schedule.taken(applied);
            }
        }
        if (taken != null) {
            snapshots.retire();
        }
        return taken;
    }

    private @Nullable Snapshot takeNow(Position lastIncluded, int before) throws IOException {
        if (lastIncluded.index() == 0) {
            return null;
        }
        long revision;
        try (View view = store.view()) {
            revision = view.revision();
        }
        long start = System.nanoTime();
        Snapshot taken = snapshots.create(
                new SnapshotInfo(lastIncluded, revision, System.currentTimeMillis(), clusterId.getAsLong()),
                store::writeCheckpoint,
                () -> abandoned.get() != before);
        if (taken == null) {
            LOG.info("snapshot {} abandoned: an install is under way", lastIncluded);
            return null;
        }
        LOG.info(
                "snapshot {} at revision {}: {} bytes in {} ms",
                lastIncluded,
                revision,
                taken.bytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        return taken;
    }

    private void purge(Position lastIncluded) throws IOException {
        progress.allowPurge(lastIncluded);
        CrashPoint.PURGE_ALLOWED.reached();
        try {
            log.purge(PURGE_TIMEOUT).get(PURGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            CrashPoint.PURGED.reached();
            schedule.purged(lastIncluded);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("log purge failed for the snapshot " + lastIncluded + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletableFuture<SnapshotResult> create() {
        CompletableFuture<SnapshotResult> created = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    created.complete(createNow());
                } catch (IOException | RuntimeException e) {
                    created.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException stopped) {
            created.completeExceptionally(new UnavailableException(UnavailableException.Reason.STOPPED));
        }
        return created;
    }

    private SnapshotResult createNow() throws IOException {
        LogExtent before = log.extent();
        long start = System.nanoTime();
        Snapshot taken = take();
        long took = System.nanoTime() - start;
        if (taken == null) {
            throw new UnavailableException(UnavailableException.Reason.NOT_READY);
        }
        schedule.logMeasured(log.files().bytes());
        Position lastIncluded = schedule.forcedPurgeTarget();
        if (lastIncluded != null) {
            try {
                purge(lastIncluded);
                awaitPurge(lastIncluded.index());
            } catch (IOException e) {
                // The snapshot is what was asked for, and the response shows that the log is unchanged.
                LOG.warn("{}", e.getMessage());
            }
        }
        return new SnapshotResult(taken(taken), took / 1000, Objects.requireNonNull(gaps), before, log.extent());
    }

    /** Ratis deletes files on a thread of its own. */
    private void awaitPurge(long index) throws IOException {
        long deadline = System.nanoTime() + PURGE_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0 && holdsClosedFileUpTo(index)) {
            try {
                TimeUnit.MILLISECONDS.sleep(5);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private boolean holdsClosedFileUpTo(long index) throws IOException {
        return log.files().segments(log.lastIndex()).stream()
                .anyMatch(s -> !s.open() && s.extent().lastIndex() <= index);
    }

    private static SnapshotMetadata taken(Snapshot snapshot) {
        return new SnapshotMetadata(
                snapshot.lastIncluded(),
                snapshot.manifest().info().revision(),
                snapshot.bytes(),
                snapshot.manifest().info().createdMillis());
    }

    @Override
    public List<SnapshotMetadata> list() {
        return snapshots.list().stream().map(Snapshotter::taken).toList();
    }

    @Override
    public List<SegmentStatus> explainLog() {
        LogReasons reasons =
                schedule.reasons(snapshots.newestIndex(), progress.reported().index());
        try {
            return log.files().segments(log.lastIndex()).stream()
                    .map(reasons::explain)
                    .toList();
        } catch (IOException e) {
            throw new UnavailableException(UnavailableException.Reason.NOT_READY);
        }
    }

    /** Abandons any snapshot in progress, because an install replaces its state. Apply thread only. */
    public void abandon() {
        abandoned.incrementAndGet();
    }

    /** The last entry that the log delivered. Any thread. */
    Position delivered() {
        return progress.delivered();
    }

    /** Lets a transfer reuse files from local snapshots. Thread-safe. */
    void lendTo(IncomingSnapshot incoming) throws IOException {
        snapshots.lendTo(incoming);
    }

    /**
     * Handles a corrupt snapshot. It shares tables with the live store, so the peer stops if the store is corrupt
     * too, and otherwise takes a new snapshot. Thread-safe.
     */
    @Override
    public void damaged(Snapshot snapshot, CorruptSnapshotException found) {
        thread.execute(() -> {
            try {
                LOG.error("the snapshot {} is damaged and set aside: {}", snapshot.lastIncluded(), found.getMessage());
                snapshots.setAside(snapshot);
                store.verify();
                LOG.warn("the live store is whole: taking another snapshot");
                take();
            } catch (FaultException fault) {
                failStop.stop(String.valueOf(fault.getMessage()), fault);
            } catch (IOException | RuntimeException e) {
                LOG.error("no snapshot in place of the damaged one; the next is taken when it is due", e);
            }
        });
    }

    /** Takes a snapshot early for a peer that is blocked until there is one at this index or later. Thread-safe. */
    @Override
    public void wanted(long index) {
        thread.execute(() -> {
            boolean there =
                    snapshots.list().stream().anyMatch(c -> c.lastIncluded().index() >= index);
            if (!there && index <= progress.lastIncluded().index()) {
                takeOrSay("no snapshot for another peer that asked for it");
            }
        });
    }

    private void takeOrSay(String otherwise) {
        try {
            take();
        } catch (IOException | RuntimeException e) {
            LOG.warn(otherwise, e);
        }
    }

    /** Adopts a verified snapshot from another peer. Completes when the directory can be reused. */
    public CompletableFuture<Void> adopt(Path directory) {
        return CompletableFuture.runAsync(() -> adoptNow(directory), thread);
    }

    private void adoptNow(Path directory) {
        try {
            Snapshot adopted = snapshots.adopt(directory);
            CrashPoint.INSTALL_ADOPTED.reached();
            schedule.adopted(
                    new Applied(adopted.lastIncluded(), progress.meter().bytes()));
            snapshots.retire();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the installed snapshot was not kept; the next one will be this peer's own", e);
        }
    }

    /** Takes the last snapshot of a clean stop, so that the next start has nothing to replay. Blocks. */
    @Override
    public void close() {
        thread.execute(() -> {
            if (schedule.isBehind(applied())) {
                takeOrSay("no snapshot at the stop; the next start replays the log");
            }
        });
        shutDown();
    }

    private void shutDown() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops without a last snapshot. Blocks. */
    public void halt() {
        abandon();
        shutDown();
    }
}
