package io.cairn.server.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ClientId;
import io.cairn.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class FairPoolTest {
    private static final ClientId BUSY = new ClientId.User("busy");
    private static final ClientId QUIET = new ClientId.User("quiet");

    @Test
    void shouldServeAQuietClientSoonThoughAnotherHasFilledTheQueue() {
        FairPool pool = new FairPool("test", 1, 10);
        CompletableFuture<Void> running = new CompletableFuture<>();
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        List<ClientId> served = new CopyOnWriteArrayList<>();
        pool.execute(BUSY, () -> {
            running.complete(null);
            proceed.join();
        });
        running.join();
        for (int i = 0; i < 10; i++) {
            pool.execute(BUSY, () -> served.add(BUSY));
        }

        assertThrows(RejectedExecutionException.class, () -> pool.execute(BUSY, () -> {}));
        pool.execute(QUIET, () -> served.add(QUIET));
        pool.execute(QUIET, () -> served.add(QUIET));
        proceed.complete(null);

        Await.until("all have run", () -> served.size() == 12);
        pool.stop();
        assertTrue(served.indexOf(QUIET) <= 1, served.toString());
        assertEquals(BUSY, served.get(11));
    }
}
