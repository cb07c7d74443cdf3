package io.cairn.store.engine;

import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link ReadSnapshot}s of a database that are still open. Thread-safe. */
final class OpenSnapshots {
    private final Set<ReadSnapshot> open = ConcurrentHashMap.newKeySet();

    void add(ReadSnapshot snapshot) {
        open.add(snapshot);
    }

    void remove(ReadSnapshot snapshot) {
        open.remove(snapshot);
    }

    /** Returns the RocksDB sequence number of the newest open snapshot before the given sequence number. */
    OptionalLong newestBefore(long sequence) {
        return open.stream()
                .mapToLong(ReadSnapshot::sequence)
                .filter(other -> other < sequence)
                .max();
    }
}
