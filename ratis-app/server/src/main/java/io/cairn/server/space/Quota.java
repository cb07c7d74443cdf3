package io.cairn.server.space;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the store within its quota and the available disk space. Commands that would grow it are rejected before they
 * reach the Raft log; the replicated alarm makes all other peers reject them too. While this peer's alarm is active, it
 * defragments periodically to reclaim what clients delete and compact, and then clears the alarm.
 */
final class Quota implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Quota.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /** Minimum interval between defragmentations. */
    private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(5);

    /**
     * The ratio of pause time to defragmentation time. It limits defragmentation to about a twentieth of the time,
     * unless there has been a new compaction.
     */
    static final int RECLAIM_PAUSE = 20;

    private final long ownId;
    private final QuotaRule rule;
    private final Inputs inputs;
    private final Proposals proposals;
    private final Clock clock;
    private final FailStop failStop;
    private final Scheduler scheduler;

    /** The admitted bytes that the last measurement of the store may not include. */
    private final AtomicLong admitted = new AtomicLong();

    /** Bytes admitted whose commands have no outcome yet. */
    private final AtomicLong inFlight = new AtomicLong();

    private volatile long used;
    /** Whether a command has been rejected since the last poll. */
    private final AtomicBoolean overflowed = new AtomicBoolean();

    private volatile boolean closed;
    private boolean logged;
    private long reclaimStart;

    /** When the last defragmentation ended, with or without success. */
    private CompletableFuture<Long> reclaimEnd;

    private long reclaimedRevision = -1;

    /**
     * The dependencies of the quota check. All are thread-safe.
     *
     * @param size the store's size
     * @param compacted the compacted revision
     * @param alarms the active alarms; cheap to call
     * @param down whether this peer, as leader, knows that a member has long been unresponsive
     * @param isVoter whether this peer is a voter
     * @param hasReserve whether the cluster version lets a cursor commit add data during an alarm
     */
    record Inputs(
            StoreSize size,
            LongSupplier compacted,
            Supplier<List<Alarm>> alarms,
            DiskHeadroom disk,
            LongPredicate down,
            BooleanSupplier isVoter,
            BooleanSupplier hasReserve,
            Defragmentation defragmentation) {}

    /**
     * Creates the quota.
     *
     * @param proposals where the alarms go
     * @param scheduler runs the polls, which block, and is closed with this quota
     */
    Quota(
            long ownId,
            long quotaBytes,
            Inputs inputs,
            Proposals proposals,
            Clock clock,
            FailStop failStop,
            Scheduler scheduler) {
        this.ownId = ownId;
        this.rule = new QuotaRule(quotaBytes);
        this.inputs = inputs;
        this.proposals = proposals;
        this.clock = clock;
        this.reclaimStart = clock.nanoTime() - RECLAIM_INTERVAL.toNanos();
        this.reclaimEnd = CompletableFuture.completedFuture(reclaimStart);
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    void start() {
        scheduler.execute(this::pollOrStop);
        scheduler.every(POLL_INTERVAL, this::pollOrStop);
    }

    /** Returns a step that passes on the commands that fit. */
    Proposals before(Proposals next) {
        return (sent, requester) -> propose(sent, requester, next);
    }

    private CompletableFuture<Outcome> propose(Envelope sent, Requester requester, Proposals next) {
        Terms terms = sent.command().terms();
        long growth = terms.growthBytes();
        boolean cursorCommit =
                terms.has(Trait.COMMITS_CURSOR) && inputs.hasReserve().getAsBoolean();
        if (growth > 0 || cursorCommit && terms.has(Trait.CALLS_MACHINE)) {
            if (!admits(growth, cursorCommit)) {
                return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_SPACE));
            }
            admitted.addAndGet(growth);
            inFlight.addAndGet(growth);
        }
        CompletableFuture<Outcome> outcome = next.propose(sent, requester);
        if (growth > 0) {
            outcome.whenComplete((applied, failure) -> inFlight.addAndGet(-growth));
        }
        return outcome;
    }

    /**
     * Returns whether a command that adds data may be proposed. The store applies a cursor commit during any NOSPACE
     * alarm, so only this method can restrict such commits. It admits them only if the alarm was caused by the quota
     * rather than by a full disk, and only up to a reserve above the quota.
     */
    private boolean admits(long growth, boolean cursorCommit) {
        // Check the disk too, because raising the alarm takes time.
        if (inputs.disk().rejectsWrites()) {
            return false;
        }
        if (inputs.alarms().get().stream().noneMatch(a -> a.type() == Alarm.Type.NOSPACE)) {
            if (fits(growth)) {
                return true;
            }
            if (!overflowed.getAndSet(true)) {
                scheduler.execute(this::pollOrStop);
            }
        } else if (rule.isClear(used)) {
            return false;
        }
        return cursorCommit && !rule.exceedsReserve(used, admitted.get() + growth);
    }

    /**
     * Returns whether the growth fits within the quota. The store is measured again before a command is rejected,
     * because the estimate can be too high. Admitted commands may have been rejected later, or may have replaced other
     * data, as in a log with a retention limit.
     */
    private boolean fits(long growth) {
        if (rule.isFull(used, admitted.get() + growth)) {
            measure();
        }
        return !rule.isFull(used, admitted.get() + growth);
    }

    boolean isExceeded() {
        return rule.isFull(used, 0);
    }

    private void measure() {
        admitted.set(inFlight.get());
        used = inputs.size().bytes();
    }

    private void pollOrStop() {
        try {
            poll();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException unexpected) {
            if (!closed) {
                scheduler.close();
                failStop.stop("checking the quota", unexpected);
            }
        }
    }

    /** Raises or clears alarms. Blocks; call only on the scheduler. */
    void poll() throws InterruptedException {
        measure();
        Alarm own = inputs.alarms().get().stream()
                .filter(a -> a.is(ownId, Alarm.Type.NOSPACE))
                .findFirst()
                .orElse(null);
        boolean full = overflowed.getAndSet(false) || rule.isFull(used, 0);
        if (!inputs.isVoter().getAsBoolean()) {
            // A learner raises no alarm. It is not part of the quorum, so a lack of space on it must not stop the
            // cluster's writes.
            if (own != null && own.automatic()) {
                set(ownId, false);
            }
        } else if (own == null && (full || inputs.disk().rejectsWrites())) {
            raise(full);
        } else if (own != null && own.automatic()) {
            reclaimSpace();
        }
        clearAlarmsOfAbsentMembers();
    }

    private void raise(boolean full) throws InterruptedException {
        if (full && !logged) {
            LOG.error("the store has {} bytes, its quota is {}: rejecting writes that add data", used, rule.bytes());
        }
        logged = true;
        set(ownId, true);
    }

    /**
     * Clears the alarms of members that take no part in writes, so that they do not block the cluster. A peer that went
     * down with a full disk may never return, and a peer that accepts no entries never learns of its own alarm. If the
     * cluster needs such a peer again, the peer raises a new alarm.
     */
    private void clearAlarmsOfAbsentMembers() throws InterruptedException {
        for (Alarm alarm : inputs.alarms().get()) {
            boolean foreign = alarm.type() == Alarm.Type.NOSPACE && alarm.automatic() && alarm.member() != ownId;
            if (foreign && (inputs.down().test(alarm.member()) || inputs.disk().isSpared(alarm.member()))) {
                LOG.warn(
                        "clearing the NOSPACE alarm of member {}, which takes no part in writes",
                        Long.toHexString(alarm.member()));
                set(alarm.member(), false);
            }
        }
    }

    private void reclaimSpace() throws InterruptedException {
        if (rule.isClear(used) && inputs.disk().isSufficient()) {
            LOG.warn(
                    "the store has {} bytes of its quota of {}, and the disk has free space: clearing the NOSPACE"
                            + " alarm",
                    used,
                    rule.bytes());
            logged = false;
            set(ownId, false);
        } else if (mayReclaim() && isPauseOver()) {
            reclaimedRevision = inputs.compacted().getAsLong();
            reclaimStart = clock.nanoTime();
            // Do not wait for the defragmentation: it can take minutes, and trimming a log frees space without it.
            reclaimEnd = inputs.defragmentation().defragment().handle((done, failure) -> clock.nanoTime());
        }
    }

    /**
     * Returns whether the pause between defragmentations is over. A new compaction cuts the long pause short, because
     * there is space to reclaim and clients are waiting for it.
     */
    private boolean isPauseOver() {
        if (!reclaimEnd.isDone()) {
            return false;
        }
        long end = reclaimEnd.join();
        long paused = clock.nanoTime() - end;
        return paused >= RECLAIM_INTERVAL.toNanos()
                && (hasNewCompaction() || paused >= RECLAIM_PAUSE * (end - reclaimStart));
    }

    private boolean hasNewCompaction() {
        return inputs.compacted().getAsLong() != reclaimedRevision;
    }

    /** Returns whether there is space to reclaim. */
    private boolean mayReclaim() {
        return inputs.disk().rejectsWrites() ? hasNewCompaction() : !rule.isClear(used);
    }

    /** Raises or clears a member's alarm. A failure is harmless, because the next poll retries. */
    private void set(long member, boolean active) throws InterruptedException {
        Command command = new SetAlarm(new Alarm(member, Alarm.Type.NOSPACE, true), active);
        try {
            proposals.propose(command, Requester.CLUSTER).get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("failed; the next check retries", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        scheduler.closeAndAwait(REQUEST_TIMEOUT);
    }

    /**
     * The thresholds for raising and clearing the alarm.
     *
     * @param bytes the size at which growth is rejected
     */
    record QuotaRule(long bytes) {
        /**
         * The fraction of the quota below which the alarm is cleared. Without this margin, the alarm would flap with
         * every put.
         */
        private static final double CLEAR_BELOW = 0.9;

        /**
         * The fraction by which cursor commits may exceed the quota. If a log's retention waits for cursors, space is
         * freed only when consumers commit their progress.
         */
        private static final double RESERVE = 0.1;

        boolean exceedsReserve(long used, long more) {
            return used + more >= (1 + RESERVE) * bytes;
        }

        boolean isFull(long used, long more) {
            return used + more >= bytes;
        }

        boolean isClear(long used) {
            return used < CLEAR_BELOW * bytes;
        }
    }
}
