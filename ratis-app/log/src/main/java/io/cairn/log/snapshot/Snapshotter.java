package io.cairn.log.snapshot;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.ApplyGaps;
import io.cairn.log.FailStop;
import io.cairn.log.SnapshotControl;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.ratis.storage.PurgedLog;
import io.cairn.log.snapshot.SnapshotCoordination.LogHolds;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots concurrently with apply and purges the log. Its single thread owns the snapshot directory. */
public final class Snapshotter implements SnapshotControl, SnapshotService.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

    /** How often triggers are checked; at 100 MB of log a second, the delay is one segment. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** After this many checks without a new entry, only one check in this many is made. */
    private static final int IDLE_SLOWDOWN = 10;

    /** Time for Ratis to process a purge and delete the files. */
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** Logs a failure that recurs ten times a second only every ten seconds. */
    private static final int POLLS_PER_COMPLAINT = 100;

    private final SnapshotStore snapshots;
    private final Store store;
    private final ApplyProgress progress;
    private final PurgedLog log;
    private final SnapshotPolicy policy;
    private final LongSupplier clusterId;
    private final FailStop failStop;
    private final SnapshotCoordination coordination;
    private final Retention retention;
    private final ScheduledExecutorService thread;
    private final AtomicInteger abandoned = new AtomicInteger();
    private volatile long logBytes;
    private int failures;
    private long appliedAtLastPoll;
    private long idlePolls;

    /** Apply gaps during the last snapshot. */
    private @Nullable ApplyGaps gaps;

    private Position last;
    private long lastBytes;
    private long lastNanos = System.nanoTime();

    /** @param failStop is told when the log's files are gone; a peer without its log must not go on voting */
    public Snapshotter(
            SnapshotStore snapshots,
            Store store,
            ApplyProgress progress,
            PurgedLog log,
            SnapshotPolicy policy,
            LongSupplier clusterId,
            FailStop failStop,
            SnapshotCoordination coordination) {
        this.snapshots = snapshots;
        this.store = store;
        this.progress = progress;
        this.log = log;
        this.policy = policy;
        this.clusterId = clusterId;
        this.failStop = failStop;
        this.coordination = coordination;
        this.retention = new Retention(policy);
        this.last = progress.lastIncluded();
        this.thread = DaemonThreads.scheduler("snapshotter");
    }

    /** Call once the log exists. */
    public void start() {
        thread.scheduleWithFixedDelay(
                this::poll, POLL_INTERVAL.toMillis(), POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The log's size on disk at the last check. Thread-safe. */
    public long logBytes() {
        return logBytes;
    }

    /** True while the log has no room for more. Any thread. */
    public boolean logFull() {
        return policy.isFull(logBytes);
    }

    /** Listing the log's files is most of what an idle peer would do. */
    private boolean skipsPoll() {
        long applied = progress.lastIncluded().index();
        idlePolls = applied == appliedAtLastPoll && policy.canWait(logBytes) ? idlePolls + 1 : 0;
        appliedAtLastPoll = applied;
        return idlePolls > IDLE_SLOWDOWN && idlePolls % IDLE_SLOWDOWN != 0;
    }

    private void poll() {
        if (skipsPoll()) {
            return;
        }
        try {
            if (!log.files().exists()) {
                gone();
                return;
            }
            logBytes = log.files().bytes();
            long heldFrom = heldFrom();
            coordination
                    .throttle()
                    .poll(policy.headroomBytes(logBytes), coordination.holds().outrunNeedMillis());
            try {
                if (isTime(heldFrom)) {
                    take();
                }
            } finally {
                // On a full disk, this may be what the snapshot needs to succeed.
                Position purge = retention.mayPurge(
                        progress.lastIncluded().index(), progress.meter().bytes(), logBytes, heldFrom);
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

    /** Whether a snapshot is due and it is this peer's turn, or the log is too full to wait for either. */
    private boolean isTime(long heldFrom) {
        Position lastIncluded = progress.lastIncluded();
        if (policy.isUrgent(logBytes) && lastIncluded.index() > last.index()) {
            // Otherwise a hold would keep another snapshot from freeing space.
            return heldFrom > last.index() || policy.overridesHolds(logBytes);
        }
        Duration age = Duration.ofNanos(System.nanoTime() - lastNanos);
        return policy.isDue(progress.meter().bytes() - lastBytes, lastIncluded.index() - last.index(), age)
                && (!policy.canWait(logBytes) || coordination.turns().mine());
    }

    /** The index after which some peer still needs the log. */
    private long heldFrom() {
        return coordination.holds().now().stream()
                .mapToLong(LogHolds.Hold::index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Ratis itself would notice only when it begins its next file. */
    private void gone() {
        Path directory = log.files().directory();
        failStop.stop("the log was deleted under the running peer", new NoSuchFileException(directory.toString()));
    }

    /** Null if an install superseded the snapshot or there is nothing to snapshot yet. */
    private @Nullable Snapshot take() throws IOException {
        progress.meter().countGaps();
        try {
            return takeNow();
        } finally {
            ApplyGaps counted = progress.meter().countedGaps();
            gaps = counted;
            coordination.heldUpMicros().accept(counted.longestMicros());
            coordination.turns().over();
        }
    }

    private @Nullable Snapshot takeNow() throws IOException {
        int before = abandoned.get();
        Position lastIncluded = progress.lastIncluded();
        long bytes = progress.meter().bytes();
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
        last = lastIncluded;
        lastBytes = bytes;
        lastNanos = System.nanoTime();
        retention.finished(lastIncluded, bytes);
        snapshots.retire();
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
            retention.purged(lastIncluded);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("log purge failed for the snapshot " + lastIncluded + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletableFuture<Created> create() {
        CompletableFuture<Created> created = new CompletableFuture<>();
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

    private Created createNow() throws IOException {
        LogExtent before = log.extent();
        long start = System.nanoTime();
        Snapshot taken = take();
        long took = System.nanoTime() - start;
        if (taken == null) {
            throw new UnavailableException(UnavailableException.Reason.NOT_READY);
        }
        Position lastIncluded = retention.newest(log.files().bytes(), heldFrom());
        if (lastIncluded != null) {
            try {
                purge(lastIncluded);
                awaitPurge(lastIncluded.index());
            } catch (IOException e) {
                // The snapshot is what was asked for, and the response shows that the log is unchanged.
                LOG.warn("{}", e.getMessage());
            }
        }
        return new Created(taken(taken), took / 1000, Objects.requireNonNull(gaps), before, log.extent());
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

    private static Taken taken(Snapshot snapshot) {
        return new Taken(
                snapshot.lastIncluded(),
                snapshot.manifest().info().revision(),
                snapshot.bytes(),
                snapshot.manifest().info().createdMillis());
    }

    @Override
    public List<Taken> list() {
        return snapshots.list().stream().map(Snapshotter::taken).toList();
    }

    @Override
    public List<LogPart> explainLog() {
        Snapshot newest = snapshots.newest();
        long covered = newest == null ? 0 : newest.lastIncluded().index();
        LogReasons reasons = new LogReasons(
                covered, progress.reported().index(), coordination.holds().now(), policy.holdLimitBytes());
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
            last = adopted.lastIncluded();
            lastBytes = progress.meter().bytes();
            snapshots.retire();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the installed snapshot was not kept; the next one will be this peer's own", e);
        }
    }

    /** Takes the last snapshot of a clean stop, so that the next start has nothing to replay. Blocks. */
    @Override
    public void close() {
        thread.execute(() -> {
            if (progress.lastIncluded().index() > last.index()) {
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
