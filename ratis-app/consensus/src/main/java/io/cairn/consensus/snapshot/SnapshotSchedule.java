package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to take a snapshot, how far to purge the Raft log, and when to slow or stop writes. It does no I/O and
 * never blocks. {@link Snapshotter} carries out its decisions, in this order every {@link #POLL_INTERVAL}:
 *
 * <ol>
 *   <li>{@link #raftLogMeasured}
 *   <li>if {@link #isDue}: take a snapshot, then {@link #taken} or {@link #notTaken}
 *   <li>if there is a {@link #purgeTarget}: purge the Raft log, then {@link #purged}
 * </ol>
 *
 * <p>Not thread-safe, except where stated.
 */
public final class SnapshotSchedule {
    /**
     * The interval at which the schedule is polled. At 100 MB per second, the Raft log grows by about one segment
     * between polls.
     */
    public static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * How far the Raft log is applied.
     *
     * @param lastIncluded the last entry that a snapshot started now would include
     * @param bytes the size of all batches applied since the process started
     */
    public record ApplyPoint(EntryId lastIncluded, long bytes) {
        long index() {
            return lastIncluded.index();
        }
    }

    /** Keeps the peers of a cluster from taking their snapshots at the same time. Never blocks. */
    public interface Turns {
        /**
         * Returns whether this peer may take its snapshot now, or must still let other peers go first. Called at each
         * poll while a snapshot is due.
         */
        boolean tryAcquire();

        /** Called after each attempt at a snapshot, whether or not {@link #tryAcquire} allowed it. */
        void release();
    }

    private final SnapshotPolicy policy;
    private final Turns turns;
    private final RaftLogHolds holds;
    private final Clock clock;
    private final WriteThrottle throttle = new WriteThrottle();

    /** The snapshots that the Raft log has not been purged to yet, newest first. */
    private final Deque<ApplyPoint> unpurged = new ArrayDeque<>();

    private volatile long raftLogBytes;

    /** The size of the Raft log at the last measurement, minus the bytes that had been applied by then. Until the first, it is never full. */
    private volatile long unappliedBase = Long.MIN_VALUE / 2;

    private long storeBytes;
    private ApplyPoint last;
    private long lastNanos;
    private Duration lastTook = Duration.ZERO;

    /** The snapshot up to which a purge was requested. */
    private long requestedIndex;

    /** @param start the last entry of the snapshot that this peer started from */
    public SnapshotSchedule(SnapshotPolicy policy, EntryId start, Turns turns, RaftLogHolds holds, Clock clock) {
        this.policy = policy;
        this.turns = turns;
        this.holds = holds;
        this.clock = clock;
        this.last = new ApplyPoint(start, 0);
        this.lastNanos = clock.nanoTime();
    }

    /**
     * Records the Raft log's size on disk.
     *
     * @param appliedBytes {@link ApplyPoint#bytes} before the measurement
     */
    public void raftLogMeasured(long bytes, long appliedBytes) {
        raftLogBytes = bytes;
        unappliedBase = bytes - appliedBytes;
        throttle.update(policy.headroomBytes(bytes), holds.remainingCatchUpMillis());
    }

    /** Records the size of the newest snapshot. */
    void storeMeasured(long bytes) {
        storeBytes = bytes;
    }

    /**
     * Returns whether to take a snapshot now. The policy must call for a snapshot. In addition, either {@link Turns}
     * must allow it, or the Raft log must be too full to wait.
     */
    public boolean isDue(ApplyPoint applied) {
        if (policy.isUrgent(raftLogBytes) && isBehind(applied)) {
            // A new snapshot frees no space while a retention hold prevents a purge beyond the previous snapshot.
            return purgeLimit() > last.index();
        }
        Duration age = Duration.ofNanos(clock.nanoTime() - lastNanos);
        long bytes = policy.isTooSoon(age, lastTook, raftLogBytes) ? 0 : applied.bytes() - last.bytes();
        return policy.isDue(bytes, applied.index() - last.index(), age)
                && (!policy.canWait(raftLogBytes) || turns.tryAcquire());
    }

    /** Returns whether anything was applied since the last snapshot. */
    public boolean isBehind(ApplyPoint applied) {
        return applied.index() > last.index();
    }

    /** Records a durable snapshot, with the apply progress at the time that it began. */
    public void taken(ApplyPoint snapshot, Duration took) {
        lastTook = took;
        last = snapshot;
        lastNanos = clock.nanoTime();
        unpurged.addFirst(snapshot);
        turns.release();
    }

    /** Records that a snapshot failed or was abandoned. */
    public void notTaken() {
        turns.release();
    }

    /** Records a snapshot that was installed from another peer. The install has purged the Raft log already. */
    public void installed(ApplyPoint snapshot) {
        last = snapshot;
    }

    /**
     * Returns the snapshot to purge the Raft log to, or null. While space allows this is an older snapshot, so that a
     * follower that was briefly down can catch up from the Raft log.
     */
    public @Nullable EntryId purgeTarget(ApplyPoint applied) {
        return newestPurgeable(snapshot -> policy.isUrgent(raftLogBytes)
                || snapshot.index() <= requestedIndex
                || applied.bytes() - snapshot.bytes() >= policy.retainBytes(storeBytes)
                || applied.index() - snapshot.index() >= policy.retainEntries(holds.isArchived(), storeBytes));
    }

    /**
     * Returns the target of a purge that an operator has requested. Unlike {@link #purgeTarget}, it retains nothing for
     * lagging followers. It honors retention holds, and the retained entries are purged as soon as the holds are
     * released.
     */
    public @Nullable EntryId forcedPurgeTarget() {
        requestedIndex = last.index();
        return newestPurgeable(snapshot -> true);
    }

    /**
     * Returns the newest snapshot regardless of followers and retention holds, or null if the Raft log is already
     * purged up to it.
     */
    @Nullable
    EntryId newestUnpurged() {
        return unpurged.isEmpty() ? null : unpurged.getFirst().lastIncluded();
    }

    private @Nullable EntryId newestPurgeable(Predicate<ApplyPoint> eligible) {
        long limit = purgeLimit();
        for (ApplyPoint snapshot : unpurged) {
            if (snapshot.index() <= limit && eligible.test(snapshot)) {
                return snapshot.lastIncluded();
            }
        }
        return null;
    }

    /** Returns the last entry that no hold needs. Holds are overridden before writes would have to stop. */
    private long purgeLimit() {
        long limit = Long.MAX_VALUE;
        for (RaftLogHolds.Hold hold : holds.holds()) {
            limit = Math.min(limit, hold.index());
        }
        return policy.overridesHolds(raftLogBytes) ? Long.MAX_VALUE : limit;
    }

    /** Records a successful purge. Until then its target is returned again, so that a failed purge is retried. */
    public void purged(EntryId target) {
        unpurged.removeIf(snapshot -> snapshot.index() <= target.index());
    }

    /** Returns the Raft log's size on disk when it was last measured. Thread-safe. */
    public long raftLogBytes() {
        return raftLogBytes;
    }

    /**
     * Returns whether writes must wait until a purge has freed space. Nothing is measured during a snapshot, so the bytes
     * that were applied since the last measurement count too. Thread-safe.
     *
     * @param appliedBytes the present {@link ApplyPoint#bytes}
     */
    public boolean isRaftLogFull(long appliedBytes) {
        return policy.isFull(unappliedBase + appliedBytes);
    }

    /** Like {@link #isRaftLogFull}, for the entries that a follower gets from its leader. */
    boolean rejectsEntries(long appliedBytes) {
        return policy.rejectsEntries(unappliedBase + appliedBytes);
    }

    /**
     * Returns how long to delay the next Raft log entry after an entry of this size; see {@link WriteThrottle}.
     * Thread-safe.
     */
    public long writeDelayNanos(long entryBytes) {
        return throttle.delayNanos(entryBytes);
    }

    /** Explains why Raft log segments are retained. Thread-safe. */
    RaftLogReasons reasons(long covered, Optional<SnapshotFailure> failure) {
        return new RaftLogReasons(covered, holds.holds(), policy.holdLimitBytes(), failure);
    }
}
