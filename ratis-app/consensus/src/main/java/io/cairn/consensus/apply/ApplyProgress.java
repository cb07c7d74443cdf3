package io.cairn.consensus.apply;

import io.cairn.consensus.Startup;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.raft.PurgeLimit;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far the Raft log has been applied. The {@link Applier} updates it, and any
 * thread may read it.
 */
public final class ApplyProgress {
    private final ReplicatedState store;
    private final ApplyMeter meter;
    private final AppliedIndex appliedIndex = new AppliedIndex();

    private volatile EntryId delivered;
    /** The term that precedes the term of {@link #delivered} in the Raft log. Updated before {@code delivered}. */
    private volatile long termBefore;

    private volatile EntryId lastIncluded;
    private final PurgeLimit purgeLimit;
    private volatile long lastChange;

    /** The point at which applying began, given as the last index of the snapshot and the last index of the store. */
    private record Origin(long snapshot, long stored) {}

    private volatile Origin origin;
    private volatile @Nullable Startup startup;

    /**
     * @param from the entry after which replay begins, which is the last entry of the snapshot that the Raft log knows
     *     of
     */
    public ApplyProgress(ReplicatedState store, EntryId from, ApplyMeter meter) {
        this.store = store;
        this.meter = meter;
        this.delivered = from;
        this.lastIncluded = from;
        this.purgeLimit = new PurgeLimit(from);
        this.lastChange = store.lastEntry().index();
        this.origin = new Origin(from.index(), lastChange);
        publish();
    }

    /** Returns the last entry that the Raft log delivered. */
    public EntryId delivered() {
        return delivered;
    }

    public AppliedIndex appliedIndex() {
        return appliedIndex;
    }

    public ApplyMeter meter() {
        return meter;
    }

    /** Records that this peer has caught up after startup, and how long that took. */
    public Startup recovered(Duration took) {
        Origin from = origin;
        Startup done = new Startup(from.snapshot(), Math.max(0, appliedIndex.get() - from.stored()), took);
        startup = done;
        return done;
    }

    /** Returns the result of {@link #recovered}, or null if this peer has not caught up yet. */
    public @Nullable Startup startup() {
        return startup;
    }

    /**
     * Returns the index of the last entry that changed the state. Reads need not wait for later entries. Thread-safe.
     */
    public long lastChange() {
        return lastChange;
    }

    /**
     * Returns the last entry that a snapshot started now may include. The Raft log must have delivered that entry, and
     * the store's files must contain it. After an install or restart, the files are ahead of the Raft log. Thread-safe.
     */
    public EntryId lastIncluded() {
        return lastIncluded;
    }

    public PurgeLimit purgeLimit() {
        return purgeLimit;
    }

    /**
     * Returns the term that precedes the given term in the Raft log. For example, if entries of term 5 directly follow
     * entries of term 3, the result for 5 is 3. Returns 0 unless the latest delivered entry has the given term.
     * Thread-safe.
     */
    public long termBefore(long term) {
        return delivered.term() == term ? termBefore : 0;
    }

    /**
     * Makes the Raft log resume after the store's last entry, which a flush may have put far beyond the snapshot. This
     * speeds up startup, because Ratis takes longer to deliver an entry than the store takes to apply it. Call before
     * the Raft log is opened.
     *
     * <p>Ratis treats that entry as the end of a snapshot. This is safe because Ratis purges only on request, and each
     * request names a real snapshot that was taken later.
     */
    public synchronized void skipStoredEntries() {
        if (store.lastEntry().index() > delivered.index()) {
            continueAfter(store.lastEntry());
        }
    }

    /** Starts from a snapshot instead of the empty store. Call before the Raft log exists. */
    public void startFrom(EntryId snapshot) {
        installed(snapshot);
        publish();
    }

    /** Records a snapshot install. The Raft log is closed, and will next deliver the entries after the snapshot. */
    public synchronized void installed(EntryId snapshot) {
        continueAfter(snapshot);
        lastChange = store.lastEntry().index();
        origin = new Origin(snapshot.index(), lastChange);
    }

    private void continueAfter(EntryId entryId) {
        // This is set first, so that no reader of the Raft log mistakes the skipped entries for delivered entries.
        purgeLimit.reset(entryId);
        delivered = entryId;
        lastIncluded = entryId;
    }

    /**
     * Records that the Raft log has delivered an entry.
     *
     * @param changes false for an entry that leaves the state as it is
     */
    void deliver(EntryId entryId, boolean changes) {
        if (entryId.term() != delivered.term()) {
            termBefore = delivered.term();
        }
        delivered = entryId;
        if (changes) {
            lastChange = entryId.index();
        }
    }

    /** Lets snapshots include what was delivered, and completes the reads that wait for it. */
    void publish() {
        lastIncluded = lower(delivered, store.lastEntry());
        appliedIndex.publish(store.cluster().lastEntry().index());
    }

    private static EntryId lower(EntryId one, EntryId other) {
        return one.index() <= other.index() ? one : other;
    }
}
