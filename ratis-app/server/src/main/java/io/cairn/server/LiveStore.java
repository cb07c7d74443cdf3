package io.cairn.server;

import io.cairn.consensus.MemoryPlan;
import io.cairn.store.ReplicatedState;
import io.cairn.store.Store;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens a peer's store after the consensus layer has checked its directory, and provides the store to the services. Not
 * thread-safe.
 */
final class LiveStore implements ReplicatedState.Factory {
    private final StoreOptions options;
    private @Nullable Store store;

    LiveStore(MemoryPlan memory) {
        this.options = options(memory);
    }

    static StoreOptions options(MemoryPlan memory) {
        long cache = memory.storeCacheBytes();
        return new StoreOptions(cache, Math.min(cache, StoreOptions.DEFAULT_MEMTABLE_BYTES))
                .withRangeCacheUpTo(memory.rangeCacheBytes())
                .withRowCache(memory.rowCacheBytes());
    }

    @Override
    public Store open(Path directory) throws IOException {
        store = Store.open(directory, options);
        return store;
    }

    Store get() {
        return Objects.requireNonNull(store, "the store was never opened");
    }
}
