package io.cairn.server.checkpoint;

import io.cairn.server.apply.Applier;
import io.cairn.server.checkpoint.CheckpointCoordination.LogHolds;
import io.cairn.server.contract.ApplyGaps;
import io.cairn.server.contract.FailStop;
import io.cairn.server.contract.SnapshotControl;
import io.cairn.server.contract.Unavailable;
import io.cairn.server.raft.storage.PurgedLog;
import io.cairn.server.thread.DaemonThreads;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.checkpoint.Checkpoint;
import io.cairn.statemachine.checkpoint.Checkpoint.Claim;
import io.cairn.statemachine.checkpoint.Checkpoints;
import io.cairn.statemachine.checkpoint.CorruptCheckpointException;
import io.cairn.statemachine.checkpoint.IncomingCheckpoint;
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

/** Takes checkpoints concurrently with apply and purges the log. Its single thread owns the checkpoint directory. */
public final class Checkpointer implements SnapshotControl, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

    /** How often triggers are checked; at 100 MB of log a second, the delay is one segment. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);

    /** After this many checks without a new entry, only one check in this many is made. */
    private static final int IDLE_SLOWDOWN = 10;

    /** Time for Ratis to process a purge and delete the files. */
    private static final Duration PURGE_WITHIN = Duration.ofSeconds(20);

    private static final Duration STOP_WITHIN = Duration.ofSeconds(30);

    /** Logs a failure that recurs ten times a second only every ten seconds. */
    private static final int LOOKS_PER_COMPLAINT = 100;

    private final Checkpoints checkpoints;
    private final Store store;
    private final Applier applier;
    private final PurgedLog log;
    private final CheckpointPolicy policy;
    private final LongSupplier clusterId;
    private final FailStop failStop;
    private final CheckpointCoordination coordination;
    private final Retention retention;
    private final ScheduledExecutorService thread;
    private final AtomicInteger abandoned = new AtomicInteger();
    private volatile long logBytes;
    private int failures;
    private long appliedAtLastLook;
    private long idleLooks;

    /** Apply gaps during the last checkpoint. */
    private @Nullable ApplyGaps gaps;

    private Position last;
    private long lastBytes;
    private long lastNanos = System.nanoTime();

    /** @param failStop is told when the log's files are gone; a peer without its log must not go on voting */
    public Checkpointer(
            Checkpoints checkpoints,
            Store store,
            Applier applier,
            PurgedLog log,
            CheckpointPolicy policy,
            LongSupplier clusterId,
            FailStop failStop,
            CheckpointCoordination coordination) {
        this.checkpoints = checkpoints;
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.policy = policy;
        this.clusterId = clusterId;
        this.failStop = failStop;
        this.coordination = coordination;
        this.retention = new Retention(policy);
        this.last = applier.claim();
        this.thread = DaemonThreads.scheduler("checkpointer");
    }

    /** Call once the log exists. */
    public void start() {
        thread.scheduleWithFixedDelay(this::look, LOOK_EVERY.toMillis(), LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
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
    private boolean skipsLook() {
        long applied = applier.claim().index();
        idleLooks = applied == appliedAtLastLook && policy.canWait(logBytes) ? idleLooks + 1 : 0;
        appliedAtLastLook = applied;
        return idleLooks > IDLE_SLOWDOWN && idleLooks % IDLE_SLOWDOWN != 0;
    }

    private void look() {
        if (skipsLook()) {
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
                    .look(policy.roomBytes(logBytes), coordination.holds().outrunNeedMillis());
            try {
                if (isTime(heldFrom)) {
                    take();
                }
            } finally {
                // On a full disk, this may be what the checkpoint needs to succeed.
                Position purge = retention.mayPurge(
                        applier.claim().index(), applier.meter().bytes(), logBytes, heldFrom);
                if (purge != null) {
                    purge(purge);
                }
            }
            failures = 0;
        } catch (IOException | RuntimeException | Error e) {
            // The next check retries; if it keeps failing, the log fills up and writes are rejected.
            if (failures++ % LOOKS_PER_COMPLAINT == 0) {
                LOG.error("no checkpoint or purge, tried {} times: {}", failures, e.toString(), e);
            }
        }
    }

    /** Whether a checkpoint is due and it is this peer's turn, or the log is too full to wait for either. */
    private boolean isTime(long heldFrom) {
        Position claim = applier.claim();
        if (policy.isUrgent(logBytes) && claim.index() > last.index()) {
            // Otherwise a hold would keep another checkpoint from freeing space.
            return heldFrom > last.index() || policy.letsGo(logBytes);
        }
        Duration age = Duration.ofNanos(System.nanoTime() - lastNanos);
        return policy.isDue(applier.meter().bytes() - lastBytes, claim.index() - last.index(), age)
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
        Path folder = log.files().folder();
        failStop.stop("the log was deleted under the running peer", new NoSuchFileException(folder.toString()));
    }

    /** Null if an install superseded the checkpoint or there is nothing to checkpoint yet. */
    private @Nullable Checkpoint take() throws IOException {
        applier.meter().countGaps();
        try {
            return takeNow();
        } finally {
            ApplyGaps counted = applier.meter().countedGaps();
            gaps = counted;
            coordination.heldUpMicros().accept(counted.longestMicros());
            coordination.turns().over();
        }
    }

    private @Nullable Checkpoint takeNow() throws IOException {
        int before = abandoned.get();
        Position claim = applier.claim();
        long bytes = applier.meter().bytes();
        if (claim.index() == 0) {
            return null;
        }
        long revision;
        try (View view = store.view()) {
            revision = view.revision();
        }
        long start = System.nanoTime();
        Checkpoint taken = checkpoints.create(
                new Claim(claim, revision, System.currentTimeMillis(), clusterId.getAsLong()),
                store::writeCheckpoint,
                () -> abandoned.get() != before);
        if (taken == null) {
            LOG.info("checkpoint {} abandoned: an install is under way", claim);
            return null;
        }
        last = claim;
        lastBytes = bytes;
        lastNanos = System.nanoTime();
        retention.finished(claim, bytes);
        checkpoints.retire();
        LOG.info(
                "checkpoint {} at revision {}: {} bytes in {} ms",
                claim,
                revision,
                taken.bytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        return taken;
    }

    private void purge(Position claim) throws IOException {
        applier.allowPurge(claim);
        CrashPoint.PURGE_ALLOWED.reached();
        try {
            log.purge(PURGE_WITHIN).get(PURGE_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
            CrashPoint.PURGED.reached();
            retention.purged(claim);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("log purge failed for the checkpoint " + claim + ": " + e, e);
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
            created.completeExceptionally(new Unavailable(Unavailable.Reason.STOPPED));
        }
        return created;
    }

    private Created createNow() throws IOException {
        LogExtent before = log.extent();
        long start = System.nanoTime();
        Checkpoint taken = take();
        long took = System.nanoTime() - start;
        if (taken == null) {
            throw new Unavailable(Unavailable.Reason.NOT_READY);
        }
        Position claim = retention.newest(log.files().bytes(), heldFrom());
        if (claim != null) {
            try {
                purge(claim);
                awaitPurge(claim.index());
            } catch (IOException e) {
                // The checkpoint is what was asked for, and the response shows that the log is unchanged.
                LOG.warn("{}", e.getMessage());
            }
        }
        return new Created(taken(taken), took / 1000, Objects.requireNonNull(gaps), before, log.extent());
    }

    /** Ratis deletes files on a thread of its own. */
    private void awaitPurge(long index) throws IOException {
        long deadline = System.nanoTime() + PURGE_WITHIN.toNanos();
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

    private static Taken taken(Checkpoint checkpoint) {
        return new Taken(
                checkpoint.claim(),
                checkpoint.manifest().claim().revision(),
                checkpoint.bytes(),
                checkpoint.manifest().claim().createdMillis());
    }

    @Override
    public List<Taken> list() {
        return checkpoints.list().stream().map(Checkpointer::taken).toList();
    }

    @Override
    public List<LogPart> explainLog() {
        Checkpoint newest = checkpoints.newest();
        long covered = newest == null ? 0 : newest.claim().index();
        LogReasons reasons = new LogReasons(
                covered, applier.reported().index(), coordination.holds().now(), policy.letsGoBytes());
        try {
            return log.files().segments(log.lastIndex()).stream()
                    .map(reasons::explain)
                    .toList();
        } catch (IOException e) {
            throw new Unavailable(Unavailable.Reason.NOT_READY);
        }
    }

    /** Abandons any checkpoint in progress, because an install replaces its state. Apply thread only. */
    public void abandon() {
        abandoned.incrementAndGet();
    }

    /** The last entry that the log delivered. Any thread. */
    Position delivered() {
        return applier.delivered();
    }

    /** Lets a transfer reuse files from local checkpoints. Thread-safe. */
    void lendTo(IncomingCheckpoint incoming) throws IOException {
        checkpoints.lendTo(incoming);
    }

    /**
     * Handles a corrupt checkpoint. It shares tables with the live store, so the peer stops if the store is corrupt
     * too, and otherwise takes a new checkpoint. Thread-safe.
     */
    public void damaged(Checkpoint checkpoint, CorruptCheckpointException found) {
        thread.execute(() -> {
            try {
                LOG.error("the checkpoint {} is damaged and set aside: {}", checkpoint.claim(), found.getMessage());
                checkpoints.setAside(checkpoint);
                store.verify();
                LOG.warn("the live store is whole: taking another checkpoint");
                take();
            } catch (FaultException fault) {
                failStop.stop(String.valueOf(fault.getMessage()), fault);
            } catch (IOException | RuntimeException e) {
                LOG.error("no checkpoint in place of the damaged one; the next is taken when it is due", e);
            }
        });
    }

    /** Takes a checkpoint early for a peer that is blocked until there is one at this index or later. Thread-safe. */
    public void wanted(long index) {
        thread.execute(() -> {
            boolean there = checkpoints.list().stream().anyMatch(c -> c.claim().index() >= index);
            if (!there && index <= applier.claim().index()) {
                takeOrSay("no checkpoint for another peer that asked for it");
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

    /** Adopts a verified checkpoint from another peer. Completes when the directory can be reused. */
    public CompletableFuture<Void> adopt(Path folder) {
        return CompletableFuture.runAsync(() -> adoptNow(folder), thread);
    }

    private void adoptNow(Path folder) {
        try {
            Checkpoint adopted = checkpoints.adopt(folder);
            CrashPoint.INSTALL_ADOPTED.reached();
            last = adopted.claim();
            lastBytes = applier.meter().bytes();
            checkpoints.retire();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the installed checkpoint was not kept; the next one will be this peer's own", e);
        }
    }

    /** Takes the last checkpoint of a clean stop, so that the next start has nothing to replay. Blocks. */
    @Override
    public void close() {
        thread.execute(() -> {
            if (applier.claim().index() > last.index()) {
                takeOrSay("no checkpoint at the stop; the next start replays the log");
            }
        });
        thread.shutdown();
        try {
            if (!thread.awaitTermination(STOP_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops without a last checkpoint. */
    public void halt() {
        thread.shutdownNow();
    }
}
