package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.Consensus;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A view that nobody closes pins a RocksDB snapshot forever, and keeps the database open after the store is closed. */
class ReplicatedStoreTest {
    private final CompletableFuture<Long> barrier = new CompletableFuture<>();
    private Store store;
    private ReplicatedStore reads;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        Consensus onlyBarrier = (Consensus) Proxy.newProxyInstance(
                Consensus.class.getClassLoader(),
                new Class<?>[] {Consensus.class},
                (proxy, method, arguments) -> barrier);
        reads = new ReplicatedStore(onlyBarrier, null, store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void shouldLeaveTheViewOfACompletedReadToTheCaller() {
        CompletableFuture<View> read = reads.linearizable();
        assertFalse(read.isDone());
        barrier.complete(1L);
        store.close();
        assertFalse(store.isReleased());
        read.join().close();
        assertTrue(store.isReleased());
    }

    @Test
    void shouldCloseTheViewOfAReadThatWasCancelled() {
        assertTrue(reads.linearizable().cancel(false));
        assertTrue(reads.fresh(Duration.ZERO).cancel(false));
        barrier.complete(1L);
        store.close();
        assertTrue(store.isReleased());
    }

    @Test
    void shouldOpenNoViewIfTheBarrierFails() {
        CompletableFuture<View> read = reads.fresh(Duration.ZERO);
        IllegalStateException tooStale = new IllegalStateException();
        barrier.completeExceptionally(tooStale);
        assertSame(tooStale, read.handle((view, failure) -> failure).join());
        store.close();
        assertTrue(store.isReleased());
    }
}
