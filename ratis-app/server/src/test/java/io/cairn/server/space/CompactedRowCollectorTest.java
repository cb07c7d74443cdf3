package io.cairn.server.space;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.rocksdb.StoreOptions;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactedRowCollectorTest {
    @Test
    void shouldNotKeepAWaiterThatCancelled(@TempDir Path directory) throws Exception {
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS);
                CompactedRowCollector collector = new CompactedRowCollector(
                        store, () -> Long.MAX_VALUE, (what, cause) -> {}, new PooledScheduler("collector"))) {
            CompletableFuture<Void> cancelled = collector.done(1, new Requester(ClientId.LOCAL, () -> true));
            CompletableFuture<Void> wanted = collector.done(1, Requester.LOCAL);
            collector.start();
            wanted.get(60, TimeUnit.SECONDS);
            assertThrows(ExecutionException.class, () -> cancelled.get(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldCountKeysAhead(@TempDir Path directory) throws Exception {
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS);
                CompactedRowCollector collector = new CompactedRowCollector(
                        store, () -> Long.MAX_VALUE, (what, cause) -> {}, new PooledScheduler("collector"))) {
            collector.start();
            collector.done(1, Requester.LOCAL).get(60, TimeUnit.SECONDS);
            try (View view = store.view()) {
                assertFalse(view.countAhead());
            }
        }
    }
}
