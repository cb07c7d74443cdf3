package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv;
import io.cairn.client.Machine;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.client.admin.Auth;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that requests share messages, and that each behaves as it would in a call of its own. */
class BatchesIT {
    private static final int BURST = 1000;
    private static final Bytes COUNT = Bytes.utf8("count");

    /** The command "block" blocks the apply thread of each peer, and the query "block" its thread, until this future completes. */
    private transient volatile CompletableFuture<Bytes> released = CompletableFuture.completedFuture(Bytes.EMPTY);

    private final transient AtomicInteger blocked = new AtomicInteger();

    /** Counts its commands, and rejects the text "bad". */
    private final class Counting implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            Bytes count = Bytes.utf8(
                    Long.toString(Long.parseLong(query(command, transaction).text()) + 1));
            transaction.put(COUNT, count);
            return count;
        }

        @Override
        public Bytes query(Bytes query, Keys keys) {
            if (query.text().equals("bad")) {
                throw new Rejection("it is bad");
            }
            if (query.text().equals("block")) {
                blocked.incrementAndGet();
                released.join();
            }
            return Objects.requireNonNullElse(keys.get(COUNT), Bytes.utf8("0"));
        }
    }

    private static long counted(CairnCluster cluster, String counter, String... labels) {
        return cluster.running().stream()
                .flatMap(name -> cluster.peer(name).metrics().getCounters().entrySet().stream())
                .filter(entry -> entry.getKey().contains(counter)
                        && Stream.of(labels).allMatch(label -> entry.getKey().matches(".*\\b" + label + "\\b.*")))
                .mapToLong(entry -> entry.getValue().getCount())
                .sum();
    }

    private static <T> List<CompletableFuture<T>> burst(int requests, IntFunction<CompletableFuture<T>> request) {
        return IntStream.range(0, requests).mapToObj(request).toList();
    }

    private static <T> List<T> joined(List<CompletableFuture<T>> calls) {
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static void awaitBatches(CairnCluster cluster, CairnClient client) {
        long before = counted(cluster, "grpc_server_handled", "Write");
        Await.until("the client sends batches", () -> {
            burst(100, i -> client.kv().async().delete("own/none")).forEach(CompletableFuture::join);
            return counted(cluster, "grpc_server_handled", "Write") > before;
        });
    }

    private static String ending(CompletableFuture<?> call) {
        return call.handle((result, failure) -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    return cause instanceof CairnException known
                            ? known.kind() + " " + known.applied()
                            : cause == null ? "OK" : cause.toString();
                })
                .join();
    }

    /** Sends the requests 50 times in one burst, and checks how each of them ends. */
    private static void assertEndings(Map<Supplier<CompletableFuture<?>>, String> requests) {
        List<Supplier<CompletableFuture<?>>> all = Collections.nCopies(50, requests.keySet()).stream()
                .flatMap(Set::stream)
                .toList();
        List<? extends CompletableFuture<?>> calls =
                all.stream().map(Supplier::get).toList();
        assertEquals(
                all.stream().map(requests::get).toList(),
                calls.stream().map(BatchesIT::ending).toList());
    }

    @Test
    void shouldNeedFewMessagesAndRaftCommandsForAThousandRequests() {
        Map<String, Integer> observed = new ConcurrentHashMap<>();
        try (CairnCluster cluster =
                        CairnCluster.builder().stateMachine(Counting::new).start();
                CairnClient client = FaultsIT.patient(cluster.endpoints())
                        .observer((method, outcome, took) -> observed.merge(method, 1, Integer::sum))
                        .build()) {
            client.machine().submit("first");
            awaitBatches(cluster, client);
            Kv.Async kv = client.kv().async();

            assertFewMessages(cluster, "Put", i -> kv.put("k" + i, "v" + i));
            assertFewMessages(
                    cluster, "Append", i -> client.log("l" + i).async().append("r"));
            assertFewMessages(cluster, "Txn", i -> kv.commit(Txn.when().then(Op.put("t" + i, "v"))));
            assertFewMessages(
                    cluster,
                    "Range",
                    i -> kv.get("k" + i)
                            .thenAccept(found -> assertEquals(
                                    "v" + i, found.orElseThrow().value().text())));
            assertFewMessages(cluster, "Query", i -> client.machine().async().query("count"));

            Await.until(
                    "the observer has seen each put",
                    () -> observed.get("KV/Put") == counted(cluster, "grpc_server_handled", "Put"));
        }
    }

    /**
     * Each message of writes is one Raft command. The count depends on how fast the caller is, so a burst may be repeated
     * while the code is compiled.
     */
    private static <T> void assertFewMessages(
            CairnCluster cluster, String method, IntFunction<CompletableFuture<T>> request) {
        Await.until("1,000 calls of " + method + " need at most 50 messages", () -> {
            long calls = counted(cluster, "grpc_server_started", method);
            long before = messages(cluster);
            joined(burst(BURST, request));
            assertEquals(BURST, counted(cluster, "grpc_server_started", method) - calls);
            return messages(cluster) - before <= 50;
        });
    }

    @Test
    void shouldRejectOnlyTheRequestsThatWouldBeRejectedAlone() {
        try (CairnCluster cluster =
                        CairnCluster.builder().stateMachine(Counting::new).start();
                CairnClient client = FaultsIT.patient(cluster.endpoints()).build()) {
            client.machine().submit("first");
            awaitBatches(cluster, client);
            Kv.Async kv = client.kv().async();
            Machine.Async machine = client.machine().async();
            List<Bytes> record = List.of(Bytes.EMPTY);

            assertEndings(Map.of(
                    () -> kv.put("k", "v"), "OK",
                    () -> kv.put(COUNT, COUNT, PutOptions.DEFAULTS.lease(1)), "NOT_FOUND NO",
                    () -> client.log("l").async().append(record), "OK",
                    () -> client.log("l").async().appendAt(999, record), "WRONG_POSITION NO",
                    () -> machine.submit("good"), "OK",
                    () -> machine.submit("bad"), "REJECTED NO",
                    () -> machine.query("bad"), "REJECTED NO",
                    () -> kv.get("k"), "OK"));
            assertEndings(Map.of(
                    () -> kv.put("k", "v"), "OK",
                    () -> kv.put("", "v"), "INVALID_REQUEST NO",
                    () -> kv.get("k"), "OK",
                    () -> kv.get(""), "INVALID_REQUEST NO"));

            assertEquals(100, client.kv().get("k").orElseThrow().version());
            assertEquals(51, client.log("l").info().next());
            assertEquals("51", client.machine().query("count").text());

            released = new CompletableFuture<>();
            List<CompletableFuture<Optional<KeyValue>>> gets = new ArrayList<>(burst(100, i -> kv.get("k")));
            CompletableFuture<Bytes> slow = machine.query("block");
            gets.addAll(burst(100, i -> kv.get("k")));
            joined(gets);
            assertFalse(slow.isDone(), "the gets have waited for the timeout of a query");
            released.complete(Bytes.EMPTY);
            assertEquals("51", slow.join().text());
        }
    }

    @Test
    void shouldCheckThePermissionOfEachRequestAndTheQuotaOfEachWrite() {
        try (CairnCluster cluster = CairnCluster.builder()
                        .setting("quota-backend-bytes", "16MiB")
                        .start();
                CairnClient user = FaultsIT.patient(cluster.endpoints())
                        .user("ann", "secret")
                        .build()) {
            Auth auth = cluster.client().auth();
            auth.addUser("root", "secret");
            auth.addRole("root");
            auth.grantRole("root", "root");
            auth.addUser("ann", "secret");
            auth.addRole("own");
            auth.grantPermission("own", new Auth.Permission(Auth.Permission.Kind.READ_WRITE, KeyRange.prefix("own/")));
            auth.grantRole("ann", "own");
            auth.enable();
            awaitBatches(cluster, user);
            Kv.Async kv = user.kv().async();

            assertEndings(Map.of(
                    () -> kv.put("own/k", "v"), "OK",
                    () -> kv.put("other", "v"), "PERMISSION_DENIED NO",
                    () -> user.log("own/l").async().append("r"), "OK",
                    () -> user.log("other").async().append("r"), "PERMISSION_DENIED NO",
                    () -> user.machine().async().submit("c"), "PERMISSION_DENIED NO",
                    () -> user.machine().async().query("q"), "PERMISSION_DENIED NO",
                    () -> kv.get("own/k"), "OK",
                    () -> kv.get("other"), "PERMISSION_DENIED NO"));

            byte[] large = new byte[1 << 20];
            new Random(0).nextBytes(large);
            Await.until("the store is full", () -> {
                ending(user.log("own/large").async().append(Bytes.unsafeWrap(large)));
                return !ending(kv.put("own/k", "v")).equals("OK");
            });
            assertEndings(Map.of(() -> kv.put("own/k", "v"), "NO_SPACE NO", () -> kv.delete("own/k"), "OK"));
        }
    }

    @Test
    void shouldApplyEachWriteOnceAndInOrderWhenResponsesAreLostAndTheLeaderIsKilled() throws Exception {
        try (CairnCluster cluster = CairnCluster.builder()
                        .peers(3)
                        .stateMachine(Counting::new)
                        .start();
                LossyProxy proxy = new LossyProxy(
                        cluster.peer(cluster.leader()).endpoints().get(0));
                CairnClient lossy = FaultsIT.patient(List.of(proxy.endpoint())).build();
                CairnClient client = FaultsIT.patient(cluster.endpoints()).build()) {
            cluster.submit(Bytes.EMPTY).get();

            writeThrough(cluster, lossy, "lost/", () -> {
                proxy.loseResponses();
                released.complete(Bytes.EMPTY);
                Await.until("the batches are applied", () -> batchesInFlight(cluster) == 0);
                proxy.disconnect();
                return null;
            });
            writeThrough(cluster, client, "killed/", () -> {
                String leader = cluster.leader();
                cluster.pause(leader);
                released.complete(Bytes.EMPTY);
                cluster.kill(leader);
                return null;
            });
        }
    }

    private static long batchesInFlight(CairnCluster cluster) {
        return counted(cluster, "grpc_server_started", "Write") - counted(cluster, "grpc_server_handled", "Write");
    }

    /** Injects a fault while batches are in flight. The fault must release the apply threads. */
    private void writeThrough(CairnCluster cluster, CairnClient client, String prefix, Callable<?> fault)
            throws Exception {
        awaitBatches(cluster, client);
        // A session cannot be opened while the apply thread is blocked, so the client needs enough idle ones.
        joined(burst(32, i -> client.kv().async().delete(KeyRange.prefix("none"), DeleteOptions.DEFAULTS)));
        long commands = Long.parseLong(client.machine().query("count").text()) + 1;
        List<CompletableFuture<Kv.PutResult>> puts = new ArrayList<>();
        List<CompletableFuture<Long>> appends = new ArrayList<>();
        List<CompletableFuture<Bytes>> submits = new ArrayList<>();
        released = new CompletableFuture<>();
        try {
            int before = blocked.get();
            cluster.submit(Bytes.utf8("block"));
            Await.until("the peers are blocked", () -> blocked.get() >= before + 3);
            for (int i = 0; i < BURST; i++) {
                puts.add(client.kv().async().put(prefix + i, "v"));
                appends.add(client.log(prefix + i % 50).async().append("r" + i));
                submits.add(client.machine().async().submit("c"));
            }
            Await.until("a batch is in flight", () -> batchesInFlight(cluster) > 0);
            fault.call();
        } finally {
            released.complete(Bytes.EMPTY);
        }

        for (int i = 0; i < BURST; i++) {
            assertEquals(i / 50 + 1, appends.get(i).join());
            assertEquals(Long.toString(commands + i + 1), submits.get(i).join().text());
        }
        Set<Long> revisions =
                joined(puts).stream().map(put -> put.header().revision()).collect(Collectors.toSet());
        List<KeyValue> stored = client.kv().getAll(prefix);
        assertEquals(BURST, revisions.size());
        assertEquals(revisions, stored.stream().map(KeyValue::createRevision).collect(Collectors.toSet()));
        assertEquals(Set.of(1L), stored.stream().map(KeyValue::version).collect(Collectors.toSet()));
        assertEquals(BURST, client.logs(prefix).read(Start.OLDEST).count());
    }

    /** Returns the number of messages that clients have sent. */
    private static long messages(CairnCluster cluster) {
        return counted(cluster, "grpc_server_started") - counted(cluster, "cairn_batched_requests");
    }
}
