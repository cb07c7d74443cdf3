package io.cairn.consensus.raft;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets callers wait until the state that readers see (the published view) reaches an index. Callbacks run on the apply
 * thread and must be quick. Callers apply their own timeouts.
 */
public final class AppliedIndex {
    private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting = new ConcurrentSkipListMap<>();
    private final AtomicLong published = new AtomicLong();

    public long get() {
        return published.get();
    }

    /** Completes when the published view includes everything up to the index. */
    public CompletableFuture<Void> reach(long index) {
        if (index <= published.get()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> reached = waiting.computeIfAbsent(index, i -> new CompletableFuture<>());
        if (index <= published.get()) {
            reached.complete(null);
        }
        return reached;
    }

    /** Publishes a new applied index, which must never decrease. Call only on the apply thread. */
    public void publish(long index) {
        published.set(index);
        Map.Entry<Long, CompletableFuture<Void>> first;
        while ((first = waiting.firstEntry()) != null && first.getKey() <= index) {
            waiting.remove(first.getKey());
            first.getValue().complete(null);
        }
    }
}
