package io.cairn.chaos.load;

import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.Began;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records one run's history. It keeps the entries in memory, because formatting them would take CPU from the peers. A
 * run of a few seconds has tens of thousands. Thread-safe.
 */
public final class Recorder {
    /** The revision of a store that was never written to. */
    private static final long NEW = 1;

    private final long began;
    private final Collection<HistoryEntry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicInteger restores = new AtomicInteger();
    private final AtomicLong revision;
    private final AtomicLong deletion = new AtomicLong();
    private final AtomicLong compacted = new AtomicLong();

    /** Creates a recorder for a cluster's first run. */
    public Recorder() {
        this(NEW);
    }

    /** @param began the revision of the empty store at the start of the run */
    Recorder(long began) {
        this.began = began;
        this.revision = new AtomicLong(began);
        entries.add(new Began(began, System.nanoTime()));
    }

    /** Returns the first revision that this run can create. */
    long first() {
        return began + 1;
    }

    public void record(HistoryEntry entry) {
        if (entry instanceof Invocation operation && operation.outcome() instanceof Completion.Acknowledged) {
            acknowledged.incrementAndGet();
        }
        if (entry instanceof HistoryEntry.Restored) {
            restores.incrementAndGet();
        }
        entries.add(entry);
    }

    /** Returns how many times the cluster has been restored. */
    int restores() {
        return restores.get();
    }

    /** Returns a unique ID for an operation, connection or stream. */
    long nextId() {
        return ids.incrementAndGet();
    }

    /** Returns the number of operations acknowledged so far. */
    public long acknowledged() {
        return acknowledged.get();
    }

    /** Records that a client saw this revision. */
    void saw(long received) {
        revision.accumulateAndGet(received, Math::max);
    }

    /** Returns the latest revision that any client has seen. */
    public long revision() {
        return revision.get();
    }

    /** Records that a watch received a deletion at this revision. */
    void sawDeletion(long received) {
        deletion.accumulateAndGet(received, Math::max);
    }

    /** Returns the revision of the latest deletion that a watch received, or 0 if none. */
    long deletion() {
        return deletion.get();
    }

    /** Records that a compaction up to this revision was requested. */
    void compacts(long requested) {
        compacted.accumulateAndGet(requested, Math::max);
    }

    /** Returns the highest compaction revision requested, or 0 if none. */
    long compacted() {
        return compacted.get();
    }

    public History history() {
        return History.of(entries);
    }
}
