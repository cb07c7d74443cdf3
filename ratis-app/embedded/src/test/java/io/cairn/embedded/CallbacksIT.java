package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.KeyRange;
import io.cairn.client.Log;
import io.cairn.client.Machine;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.Watch;
import io.cairn.client.WatchOptions;
import io.cairn.client.Watches;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Request;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary code in a callback must hang neither a client nor an embedded peer, and closing must lose no result. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallbacksIT {
    private static final int COMMANDS = 500;

    private CairnCluster cluster;

    private static Bytes count(Bytes command, Transaction transaction) {
        return Codec.LONG.encode(transaction.append("ran", command));
    }

    @BeforeAll
    void start() {
        cluster =
                CairnCluster.builder().peers(1).stateMachine(CallbacksIT::count).start();
        cluster.submit(Bytes.EMPTY).join();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private CairnClient connect() {
        return CairnClient.builder(cluster.endpoints())
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build();
    }

    private static CairnPeer lonePeer(Path directory) throws InterruptedException {
        CairnPeer peer = CairnPeer.builder("n1", directory)
                .stateMachine(CallbacksIT::count)
                .start();
        peer.awaitReady(Await.LONG);
        peer.submit(Bytes.EMPTY).join();
        return peer;
    }

    /**
     * Retries until the callback runs on another thread. It runs on the caller's thread if the call has already
     * completed when the callback is attached.
     */
    private static String callbackThread(Supplier<CompletableFuture<?>> call) {
        String own = Thread.currentThread().getName();
        return Await.value(
                "a callback on another thread",
                () -> {
                    CompletableFuture<String> thread = new CompletableFuture<>();
                    call.get()
                            .handle((result, failure) ->
                                    thread.complete(Thread.currentThread().getName()));
                    return Await.result(thread);
                },
                name -> !name.equals(own));
    }

    @Test
    void shouldRunNoCallbackOnANetworkThread() {
        try (CairnClient client = connect()) {
            Log.Async log = client.log("l").async();
            Stream.<Supplier<CompletableFuture<?>>>of(
                            () -> client.kv().async().get("k"),
                            () -> client.kv().async().getAll("k"),
                            () -> client.kv().async().put("k", "v"),
                            () -> client.kv().async().delete("k"),
                            () -> client.kv().async().commit(Txn.when().then(Op.put("k", "v"))),
                            () -> client.kv().async().compact(1),
                            () -> log.append("r"),
                            () -> log.trim(1),
                            log::info,
                            () -> client.machine().async().submit("c"),
                            () -> client.machine().async().query("q"),
                            () -> client.leases().async().list(),
                            () -> client.maintenance().async().disarm(),
                            () -> client.status()
                                    .async()
                                    .peer(cluster.endpoints().get(0)))
                    .forEach(call -> assertEquals("cairn-client-callback", callbackThread(call)));
        }
        assertEquals(
                "cairn-n1-callback", callbackThread(() -> cluster.peer("n1").submit(Bytes.EMPTY)));
    }

    @Test
    void shouldLetCallbacksAndListenersBlockOnTheirOwnClient() throws ExecutionException {
        try (CairnClient client = connect()) {
            CompletableFuture<Long> appended = new CompletableFuture<>();
            long next = client.kv().put("watched", "0").header().revision() + 1;
            Watch watch = client.watches()
                    .start(
                            KeyRange.key("watched"),
                            WatchOptions.DEFAULTS.fromRevision(next),
                            new Watches.WatchListener() {
                                @Override
                                public void events(Watches.WatchEvents events) {
                                    appended.complete(client.log("seen").append("r"));
                                }

                                @Override
                                public void ended(CairnException why) {
                                    appended.completeExceptionally(why);
                                }
                            });
            CompletableFuture<Long> chained = client.machine()
                    .async()
                    .submit("pay")
                    .thenApply(paid -> {
                        client.kv().put("watched", "1");
                        return appended.join()
                                + client.log("seen")
                                        .async()
                                        .append("r")
                                        .thenApply(position -> position)
                                        .join();
                    });
            assertEquals(3, Await.result(chained));
            watch.close();
        }
    }

    @Test
    void shouldDeliverEveryResultBeforeAClientIsClosed() {
        List<CompletableFuture<?>> results = new ArrayList<>();
        try (CairnClient client = connect()) {
            for (int i = 0; i < COMMANDS; i++) {
                results.add(client.machine().async().submit("pay").thenRun(() -> {}));
                results.add(client.log("closing").async().append("r"));
                results.add(client.kv().async().put("k", "v"));
            }
        }
        assertTrue(results.stream().allMatch(result -> result.isDone() && !result.isCompletedExceptionally()));
    }

    @Test
    void shouldDeliverEveryResultWhenACallbackClosesThePeer(@TempDir Path directory) throws Exception {
        CairnPeer peer = lonePeer(directory);
        List<CompletableFuture<Bytes>> results = Stream.generate(() -> peer.submit(Bytes.utf8("pay")))
                .limit(COMMANDS)
                .toList();
        Await.result(results.get(COMMANDS / 2).thenRun(peer::close));

        assertEquals(
                COMMANDS,
                results.stream().map(CompletableFuture::join).distinct().count());
        Throwable late = assertThrows(
                        ExecutionException.class, () -> peer.submit(Bytes.EMPTY).get())
                .getCause();
        assertEquals(Applied.NO, ((CairnException) late).applied());
    }

    @Test
    void shouldReportThatACommandWasAppliedIfItsResultCannotBeDecoded() {
        Codec<Boolean> wrong = Codec.text(String::valueOf, text -> {
            throw new IllegalArgumentException("not a boolean");
        });
        Request<Boolean> command = new Request<>() {
            @Override
            public Bytes encoded() {
                return Bytes.EMPTY;
            }

            @Override
            public Boolean decodeResult(Bytes result) {
                return wrong.decode(result);
            }
        };
        try (CairnClient client = connect()) {
            Machine machine = client.machine();
            for (Executable call : List.<Executable>of(
                    () -> machine.submit(command),
                    () -> machine.typed(Codec.STRING, wrong).submit(""))) {
                assertEquals(
                        Applied.YES, assertThrows(CairnException.class, call).applied());
            }
            for (CompletableFuture<Boolean> result : List.of(
                    machine.typed(Codec.STRING, wrong).submitAsync(""),
                    cluster.peer("n1").submit(command))) {
                assertEquals(
                        Applied.YES,
                        ((CairnException) assertThrows(ExecutionException.class, result::get)
                                        .getCause())
                                .applied());
            }
        }
    }
}
