package io.cairn.server.logs;

import io.cairn.server.rpc.EtcdError;
import io.cairn.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The readers that wait for a log to grow. They hold neither a thread nor a view. Thread-safe. */
public final class Arrivals implements Store.AppendListener {
    /**
     * The maximum number of waiting readers: as many as may queue for a read thread, since one append can wake them
     * all.
     */
    static final int WAITING_MAX = 16_384;

    private final Map<String, Set<CompletableFuture<Void>>> waiting = new HashMap<>();
    private int count;
    private boolean stopped;

    /**
     * Returns a future that completes on the apply thread when the log may have grown, or fails with the client-facing
     * error. Complete the future to stop waiting.
     */
    synchronized CompletableFuture<Void> next(String log) {
        if (stopped || count == WAITING_MAX) {
            return CompletableFuture.failedFuture(
                    (stopped ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS).exception());
        }
        CompletableFuture<Void> reader = new CompletableFuture<>();
        waiting.computeIfAbsent(log, name -> new HashSet<>()).add(reader);
        count++;
        reader.whenComplete((woken, failure) -> forget(log, reader));
        return reader;
    }

    /** The number of readers that wait. */
    public synchronized long count() {
        return count;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // A CompletableFuture equals only itself.
    private synchronized void forget(String log, CompletableFuture<Void> reader) {
        count--;
        waiting.computeIfPresent(log, (name, readers) -> readers.remove(reader) && readers.isEmpty() ? null : readers);
    }

    @Override
    public void appended(@Nullable Set<String> logs) {
        readersOf(logs).forEach(reader -> reader.complete(null));
    }

    /** Fails all readers, now and later, so that they move to another peer. */
    void stop() {
        synchronized (this) {
            stopped = true;
        }
        readersOf(null).forEach(reader -> reader.completeExceptionally(EtcdError.STOPPED.exception()));
    }

    /** @param logs the names of the logs; null for all logs */
    private synchronized List<CompletableFuture<Void>> readersOf(@Nullable Set<String> logs) {
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (String log : logs == null ? waiting.keySet() : logs) {
            readers.addAll(waiting.getOrDefault(log, Set.of()));
        }
        return readers;
    }
}
