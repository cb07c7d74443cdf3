package io.cairn.store;

import io.cairn.store.state.Overlay;
import io.cairn.store.state.StoreMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Consecutive entries that were executed, and whose changes will be written to RocksDB together. Each entry reads the
 * changes of the earlier entries. A row that several entries overwrite, such as the head of a log, is written only once.
 */
final class PendingWrite {
    /**
     * The heap that the entries may retain before they are written. It is small because it is in addition to the budget
     * of the entry that is executing, and because the fixed cost of a write no longer matters at this size.
     */
    private static final long BYTES_MAX = 256 << 10;

    private final Overlay state;
    private final Set<String> changedLogs = new HashSet<>();
    private final List<Runnable> notifications = new ArrayList<>();
    private StoreMetadata metadata;
    private long bytes;

    /** Begins with the first entry. The parameters are those of {@link #add}. */
    PendingWrite(Execution first, StoreMetadata after, Runnable notification) {
        state = first.state();
        metadata = after;
        record(first, notification);
    }

    /**
     * Adds an entry that was executed on top of {@link #state}.
     *
     * @param notification reports the entry's results once they are published
     */
    void add(Execution next, StoreMetadata after, Runnable notification) {
        state.merge(next.state());
        metadata = after;
        record(next, notification);
    }

    private void record(Execution entry, Runnable notification) {
        changedLogs.addAll(entry.changedLogs());
        notifications.add(notification);
        bytes += entry.retainedBytes();
    }

    Overlay state() {
        return state;
    }

    /** Returns the metadata after the last entry. */
    StoreMetadata metadata() {
        return metadata;
    }

    Set<String> changedLogs() {
        return changedLogs;
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    void notifyWritten() {
        notifications.forEach(Runnable::run);
    }
}
