package io.cairn.consensus.apply;

import io.cairn.consensus.Startup;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How far the Raft log has been applied, and how far it may be purged. The {@link Applier} writes it; any thread reads
 * it.
 */
public final class ApplyProgress {
    private final ReplicatedState store;
    private final ApplyMeter meter;
    private final AppliedIndex appliedIndex = new AppliedIndex();

    private volatile EntryId delivered;
    /** Term of the last entry preceding the term of {@link #delivered}. Written before that field. */
    private volatile long termBefore;

    private volatile EntryId lastIncluded;
    private volatile EntryId purgeLimit;
    private volatile EntryId reportedPurgeLimit;
    private volatile long lastChange;

    /** Where applying began: the last entry of the snapshot, and that of the store. */
    private record Origin(long snapshot, long stored) {}

    private volatile Origin origin;
    private volatile @Nullable Startup startup;

    /** @param from the entry to replay from: the last entry of the snapshot last reported to the Raft log */
    public ApplyProgress(ReplicatedState store, EntryId from, ApplyMeter meter) {
        this.store = store;
        this.meter = meter;
        this.delivered = from;
        this.lastIncluded = from;
        this.purgeLimit = from;
        this.reportedPurgeLimit = from;
        this.lastChange = store.lastEntry().index();
        this.origin = new Origin(from.index(), lastChange);
        publish();
    }

    /** The last entry that the Raft log delivered. */
    public EntryId delivered() {
        return delivered;
    }

    public AppliedIndex appliedIndex() {
        return appliedIndex;
    }

    public ApplyMeter meter() {
        return meter;
    }

    /** Records that this peer has caught up after its start, which took this long. */
    public Startup recovered(Duration took) {
        Origin from = origin;
        Startup done = new Startup(from.snapshot(), Math.max(0, appliedIndex.get() - from.stored()), took);
        startup = done;
        return done;
    }

    /** Null until this peer has {@link #recovered}. */
    public @Nullable Startup startup() {
        return startup;
    }

    /** Index of the last entry that changed the state; reads need not wait for later ones. Thread-safe. */
    public long lastChange() {
        return lastChange;
    }

    /**
     * The last entry that a snapshot started now may include: both delivered by the Raft log and present in the store's
     * files. After an install or restart, the files are ahead of the Raft log. Thread-safe.
     */
    public EntryId lastIncluded() {
        return lastIncluded;
    }

    /**
     * Raises the purge limit to the last entry of a finished snapshot. The Raft log sees the limit at its next query.
     * Thread-safe.
     */
    public synchronized void allowPurge(EntryId lastIncluded) {
        if (lastIncluded.index() > purgeLimit.index()) {
            purgeLimit = lastIncluded;
        }
    }

    /**
     * The term of the last entry preceding the given term, or 0 unless the latest delivered entry has the given term.
     * Thread-safe.
     */
    public long termBefore(long term) {
        return delivered.term() == term ? termBefore : 0;
    }

    /** The purge limit last reported to the Raft log; never decreases. */
    public EntryId reported() {
        return reportedPurgeLimit;
    }

    /** Hands the purge limit to the Raft log. */
    public synchronized EntryId report() {
        reportedPurgeLimit = purgeLimit;
        return reportedPurgeLimit;
    }

    /**
     * Makes the Raft log resume after the store's last entry, which a flush may have put far beyond the snapshot. Ratis spends more on
     * delivering an entry than the store does on applying it. Call before the Raft log is opened.
     *
     * <p>Ratis takes that entry for a snapshot. It still purges only on request, and each request names a real snapshot that was taken later.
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
        reportedPurgeLimit = entryId;
        delivered = entryId;
        lastIncluded = entryId;
        purgeLimit = entryId;
    }

    /** @param changes false for an entry that leaves the state as it is */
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
