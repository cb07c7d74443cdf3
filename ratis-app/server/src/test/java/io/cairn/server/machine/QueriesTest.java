package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.server.rpc.Caller;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.Store;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Tenant;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueriesTest {
    private static final String QUICK = "quick";
    private static final String TIMED_OUT = "the query timed out after 2 s";

    private final SimulatedTime time = new SimulatedTime();
    private final Map<String, Keys> started = new ConcurrentHashMap<>();
    private final CompletableFuture<Bytes> released = new CompletableFuture<>();
    private Store store;
    private Queries queries;

    /**
     * A state machine whose queries block until the test releases them, and ignore interrupts. A few query texts select
     * other behaviors.
     */
    private final class Stubborn implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            return command;
        }

        @Override
        public Bytes query(Bytes query, Keys keys) {
            started.put(query.text(), keys);
            if (query.text().startsWith("table")) {
                return SlowToInitialize.TABLE;
            }
            try {
                while (query.text().equals("greedy")) {
                    keys.get(Bytes.unsafeWrap(new byte[1000]));
                }
            } catch (RuntimeException ignored) {
                return query;
            }
            return query.text().equals(QUICK) ? query : released.join();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = Store.open(directory, new StoreOptions(1 << 20, 1 << 20));
        queries = new Queries((code, jar) -> new Stubborn(), store, 100, time, time.newScheduler(), _ -> {});
    }

    @AfterEach
    void close() {
        queries.close();
        released.complete(Bytes.EMPTY);
        store.close();
    }

    private CompletableFuture<Outcome> ask(String user, String query) {
        return queries.run(
                Bytes.utf8(query),
                new Caller(null, false, _ -> false, Tenant.ADMIN, null, Requester.of(new ClientId.User(user))),
                view -> {});
    }

    private CompletableFuture<Outcome> block(String user, String query) {
        CompletableFuture<Outcome> outcome = ask(user, query);
        Await.until(query + " runs", () -> started.containsKey(query));
        return outcome;
    }

    private void abandon(String user, String query) throws ExecutionException {
        CompletableFuture<Outcome> outcome = block(user, query);
        time.advance(Queries.TIMEOUT);
        assertEquals(TIMED_OUT, text(outcome));
    }

    /** The result, or the limit that was hit. */
    private static String text(CompletableFuture<Outcome> future) throws ExecutionException {
        Outcome outcome = Await.result(future);
        return outcome instanceof Outcome.Failed failed
                ? assertInstanceOf(MachineFailure.class, failed.cause()).getMessage()
                : ((Outcome.MachineResult) outcome).result().text();
    }

    @Test
    void shouldRunFourAtATimeAndFreeTheSlotOfOneThatTimesOut() throws ExecutionException {
        List<CompletableFuture<Outcome>> slow = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            slow.add(block("ana", "slow" + i));
        }
        CompletableFuture<Outcome> fifth = ask("bo", QUICK);
        time.advance(Queries.TIMEOUT.minusMillis(1));
        Await.holds("it waits", Duration.ofMillis(50), () -> !fifth.isDone());
        assertFalse(slow.stream().anyMatch(CompletableFuture::isDone));

        time.advance(Duration.ofMillis(1));

        assertEquals(QUICK, text(fifth));
        for (CompletableFuture<Outcome> one : slow) {
            assertEquals(TIMED_OUT, text(one));
        }
    }

    @Test
    void shouldTakeTheKeysOfARunawayAndRejectTheSameQueryUntilItTerminates() throws ExecutionException {
        abandon("ana", "slow");

        assertThrows(IllegalStateException.class, () -> started.get("slow").get(Bytes.utf8("key")));
        assertEquals("this query timed out before, and is still running", text(ask("bo", "slow")));
        released.complete(Bytes.utf8("ended"));
        Await.passes(() -> assertEquals("ended", text(ask("bo", "slow"))));
    }

    @Test
    void shouldRejectAClientWithFourRunaways() throws ExecutionException {
        for (int i = 0; i < 4; i++) {
            abandon("ana", "slow" + i);
        }

        assertEquals("too many queries of this client timed out and are still running", text(ask("ana", QUICK)));
        assertEquals(QUICK, text(ask("bo", QUICK)));
    }

    @Test
    void shouldRejectEveryClientWhileThereAre32Runaways() throws ExecutionException {
        for (int i = 0; i < 32; i++) {
            abandon("user" + i, "slow" + i);
        }

        assertEquals("too many queries timed out and are still running; restart this peer", text(ask("bo", QUICK)));
        released.complete(Bytes.EMPTY);
        Await.passes(() -> assertEquals(QUICK, text(ask("bo", QUICK))));
    }

    @Test
    void shouldFailAQueryThatReadsTooMuchEvenIfItCatchesTheException() throws ExecutionException {
        assertTrue(text(ask("ana", "greedy")).startsWith("it read more than 4"));
    }

    private static final class SlowToInitialize {
        static final Bytes TABLE = Initialization.awaitEnd();
    }

    private static final class Initialization {
        static final CompletableFuture<Void> BEGUN = new CompletableFuture<>();
        static final CompletableFuture<Bytes> ENDED = new CompletableFuture<>();

        static Bytes awaitEnd() {
            BEGUN.complete(null);
            return ENDED.join();
        }
    }

    @Test
    void shouldNotCountTheInitializationOfAClassAgainstTheQueriesThatNeedIt() throws ExecutionException {
        CompletableFuture<Outcome> first = block("ana", "table");
        Await.result(Initialization.BEGUN);
        CompletableFuture<Outcome> second = block("bo", "table again");

        time.advance(Queries.TIMEOUT.multipliedBy(3));
        Initialization.ENDED.complete(Bytes.utf8("ready"));

        assertEquals("ready ready", text(first) + " " + text(second));
    }
}
