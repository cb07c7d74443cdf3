package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Cursor;
import io.cairn.client.Follower;
import io.cairn.client.Kv;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Logs;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.client.TypedLog;
import io.cairn.client.admin.Traffic;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests logs through the Java client, on one cluster whose request size limit is much smaller than a batch. */
class LogClusterIT {
    private static final int REQUEST_BYTES = 16 << 10;

    private static CairnCluster cluster;
    private static CairnClient client;

    @BeforeAll
    static void start() {
        cluster = CairnCluster.builder()
                .peers(3)
                .setting("max-request-bytes", Integer.toString(REQUEST_BYTES))
                .start();
        client = patient(cluster.endpoints()).build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static CairnClient.Builder patient(List<String> endpoints) {
        return CairnClient.builder(endpoints)
                .discoverEndpoints(false)
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG);
    }

    private static List<String> texts(Log log) {
        return log.read(Start.OLDEST).map(entry -> entry.value().text()).toList();
    }

    private static List<Bytes> records(String... texts) {
        return Stream.of(texts).map(Bytes::utf8).toList();
    }

    private static String next(Follower follower) throws InterruptedException {
        return follower.poll(Await.LONG).orElseThrow().value().text();
    }

    private static void assertFails(Kind kind, long position, Executable call) {
        CairnException failure = assertThrows(CairnException.class, call);
        assertEquals(
                List.of(kind, Applied.NO, position), List.of(failure.kind(), failure.applied(), failure.position()));
    }

    @Test
    void shouldAppendReadTrimAndRetain() {
        Log log = client.log("basic/orders");
        Instant before = Instant.now().minusSeconds(60);
        assertEquals(new Log.Info("basic/orders", 1, 1, 0, Log.Retention.NONE), log.info());
        assertEquals(1, log.append("a"));
        assertEquals(2, log.appendAt(2, records("b", "c")));
        assertFails(Kind.WRONG_POSITION, 4, () -> log.appendAt(2, records("x")));
        assertEquals(4, log.append(records("d", "e")));
        assertTrue(log.read(Start.position(1)).allMatch(entry -> entry.time().isAfter(before)));

        assertEquals(3, log.trim(3).first());
        assertFails(Kind.TRIMMED, 3, () -> log.read(Start.position(2)));
        assertFails(Kind.WRONG_POSITION, 6, () -> log.read(Start.position(7)));
        assertEquals(List.of("c", "d", "e"), texts(log));

        Log.Retention two = Log.Retention.NONE.records(2).bytes(100).age(Duration.ofDays(1));
        assertEquals(new Log.Info("basic/orders", 4, 6, 2, two), log.retain(two));
        assertEquals(List.of(log.info()), client.logs("basic/").list().toList());
        log.retain(two.age(Duration.ofNanos(1)));
        Await.until("expiry", () -> log.info().first() == 6);
    }

    @Test
    void shouldFenceAWriterThatLostItsLock() throws InterruptedException {
        HeldLock lock = Locks.of(client).acquire("billing");
        Txn bill = Txn.when(lock.guard())
                .then(Op.append("invoices", "i"), Op.put("billing-position", "44"), Op.append("invoices", "j"));
        Kv.TxnResult billed = client.kv().commit(bill);
        long sequence = client.log("invoices")
                .read(Start.position(2))
                .findFirst()
                .orElseThrow()
                .sequence();
        assertEquals(
                new Kv.AppendResult(billed.header(), 2, sequence),
                billed.results().get(2));

        client.kv().delete(lock.key().text());

        assertFalse(client.kv().commit(bill).succeeded());
        assertEquals(List.of("i", "j"), texts(client.log("invoices")));
        lock.close();
    }

    @Test
    void shouldBillEachOrderOfAPrefixOnceThroughAChangeOfWorkers() throws InterruptedException {
        Logs orders = client.logs("work/order/");
        Stream.of("2", "1", "2")
                .forEach(order -> client.log("work/order/" + order).append(order));
        try (Cursor paused = orders.cursor("billing")) {
            LogRecord first = paused.next();
            paused.commit(first, Op.append("work/invoices", first.value()));
            LogRecord second = paused.next();
            assertEquals(
                    List.of(2L), orders.cursors().stream().map(Cursor.Info::lag).toList());

            try (Cursor successor = orders.cursor("billing")) {
                assertEquals(second, successor.next());
                assertKind(Kind.FENCED, () -> paused.commit(second, Op.append("work/invoices", "twice")));
                successor.commit(second, Op.append("work/invoices", second.value()), Op.deleteLog(second.log()));
            }
        }
        assertEquals(List.of("2", "1"), texts(client.log("work/invoices")));
        assertKind(Kind.REJECTED, client.log("work/order/2")::delete);
        client.log("work/order/2").forceDelete();
        assertKind(Kind.DELETED, () -> orders.cursor("billing"));
        orders.resetCursor("billing", Start.END);
        orders.cursor("billing").close();
        assertTrue(orders.deleteCursor("billing"));
    }

    private static void assertKind(Kind kind, Executable call) {
        CairnException failure = assertThrows(CairnException.class, call);
        assertEquals(List.of(kind, Applied.NO), List.of(failure.kind(), failure.applied()));
    }

    @Test
    void shouldReadAndListAPrefixInPages() {
        for (int first = 0; first < 5000; first += 100) {
            client.kv()
                    .commit(Txn.when()
                            .then(IntStream.range(first, first + 100)
                                    .mapToObj(i -> Op.append("many/" + (9999 - i), "" + i))
                                    .toArray(Op[]::new)));
        }
        Logs many = client.logs("many/");

        List<LogRecord> all = many.read(Start.OLDEST).toList();

        assertEquals(
                IntStream.range(0, 5000).mapToObj(i -> "many/" + (9999 - i)).toList(),
                all.stream().map(LogRecord::log).toList());
        assertEquals(all.subList(4997, 4999), many.read(Start.last(3), 2).toList());
        assertEquals(
                all.subList(11, 5000),
                many.read(Start.after(all.get(10).sequence())).toList());
        assertEquals(
                List.of(),
                many.read(Start.time(all.get(4999).time().plusNanos(1))).toList());
        assertEquals(
                all.stream().map(LogRecord::log).sorted().toList(),
                many.list().map(Log.Info::name).toList());

        client.log("many/5000").delete();
        assertKind(Kind.DELETED, () -> many.read(Start.after(all.get(4997).sequence())));
        assertEquals(
                all.subList(4998, 4999),
                many.read(Start.skippingRemovedAfter(all.get(4997).sequence())).toList());
        assertKind(Kind.OTHER_HISTORY, () -> many.read(Start.after(Long.MAX_VALUE)));
    }

    @Test
    void shouldAcceptABurstOfAppendsWithPositionsOrKeysWithinTheUsualTimeout() {
        try (CairnClient usual = CairnClient.connect(cluster.endpoints().toArray(String[]::new))) {
            Log.Async log = usual.log("burst").async();
            usual.log("burst").append("first");
            List<CompletableFuture<Long>> appends = LongStream.rangeClosed(2, 20_000)
                    .mapToObj(position -> log.appendAt(position, records("r")))
                    .toList();
            assertEquals(20_000, appends.get(appends.size() - 1).join());

            List<CompletableFuture<Long>> keyed = IntStream.range(0, 1000)
                    .mapToObj(i -> log.append(records("k"), "key" + i % 500))
                    .toList();
            assertEquals(20_500, keyed.get(999).join());
        }
    }

    @Test
    void shouldAppendTypedRecordsAndGuardByTheLastOne() {
        TypedLog<Long> numbers = client.log("typed").typed(Codec.LONG);
        numbers.appendAt(1, 7L);
        assertEquals(List.of(2L, 2L), List.of(numbers.append(8L, "once"), numbers.append(8L, "once")));
        assertKind(Kind.REJECTED, () -> numbers.append(9L, "once"));
        List<LogRecord> read = client.log("typed").read(Start.OLDEST).toList();

        assertFails(Kind.WRONG_POSITION, 3, () -> client.log("typed").appendAfter(read.get(0), records("9")));
        client.log("typed").appendAfter(read.get(1), records("9"));

        assertEquals(List.of(7L, 8L, 9L), numbers.read(Start.OLDEST).toList());
    }

    @Test
    void shouldCarryThousandsOfFollowersOnOneStream() throws InterruptedException {
        try (CairnClient reader = patient(cluster.endpoints()).build()) {
            List<Follower> followers = IntStream.range(0, 3000)
                    .mapToObj(i -> reader.log("idle/" + i).follow(Start.OLDEST))
                    .toList();
            Await.until("the last follower is accepted", followers.get(2999)::isConnected);

            reader.log("idle/1234").append("woken");

            assertEquals("woken", next(followers.get(1234)));
            assertEquals(Optional.empty(), followers.get(1235).poll(Duration.ZERO));
        }
    }

    @Test
    void shouldKeepThePagesThatArriveWhileTheCallerIsBusy() throws InterruptedException {
        try (CairnClient reader = patient(cluster.endpoints()).build();
                Follower follower = reader.log("busy").follow(Start.OLDEST)) {
            Await.until("the follower is accepted", follower::isConnected);
            List<String> records =
                    IntStream.range(0, 40).mapToObj(i -> i + "x".repeat(1000)).toList();

            records.forEach(reader.log("busy")::append);

            for (String record : records) {
                assertEquals(record, next(follower));
            }
        }
    }

    @Test
    void shouldNotMistakeAWrongEndpointForAQuietLog() {
        try (CairnClient lost = CairnClient.builder(List.of("127.0.0.1:" + Ports.free()))
                        .requestTimeout(Duration.ofMillis(300))
                        .build();
                Follower follower = lost.log("quiet").follow(Start.OLDEST)) {
            assertFalse(follower.isConnected());
            assertKind(Kind.UNAVAILABLE, () -> next(follower));
        }
    }

    @Test
    void shouldChangeKeysAndLogsTogetherOrNotAtAll() {
        Txn both = Txn.when().then(Op.put("together", "1"), Op.append("together/a", "a"));

        assertFails(
                Kind.WRONG_POSITION,
                1,
                () -> client.kv().commit(both.then(Op.appendAt("together/b", 2, records("b")))));
        Op missing = Op.put(Bytes.utf8("missing"), Bytes.EMPTY, PutOptions.DEFAULTS.ignoreValue());
        assertEquals(
                Kind.INVALID_REQUEST,
                assertThrows(CairnException.class, () -> client.kv().commit(both.then(missing)))
                        .kind());
        assertEquals(Optional.empty(), client.kv().get("together"));
        assertEquals(List.of(), client.logs("together").list().toList());

        Kv.TxnResult done =
                client.kv().commit(both.then(Op.appendAt("together/b", 1, records("b")), Op.trim("together/a", 2)));
        assertEquals(2, ((Kv.TrimResult) done.results().get(3)).log().first());
        assertEquals(List.of("b"), texts(client.log("together/b")));
        assertTrue(client.kv().get("together").isPresent());
    }

    @Test
    void shouldFitBatchesToTheClusterAndFailAnOversizedRecordAlone() {
        List<String> small =
                IntStream.range(0, 5000).mapToObj(i -> i + "-".repeat(50)).toList();
        try (CairnClient fresh = patient(cluster.endpoints()).build()) {
            Log log = fresh.log("sizes");
            small.subList(0, 100).forEach(log.async()::append);
            List<CompletableFuture<Long>> oversized = Stream.of(REQUEST_BYTES, 3 << 20)
                    .map(size -> log.async().append("x".repeat(size)))
                    .toList();
            small.subList(100, 4999).forEach(log.async()::append);

            assertEquals(5000, log.append(small.get(4999)));
            for (CompletableFuture<Long> append : oversized) {
                CairnException failure = (CairnException)
                        assertThrows(ExecutionException.class, append::get).getCause();
                assertEquals(List.of(Kind.TOO_LARGE, Applied.NO), List.of(failure.kind(), failure.applied()));
            }
            Stream<LogRecord> upToNow = log.read(Start.position(1));
            log.append("later");
            assertEquals(small, upToNow.map(entry -> entry.value().text()).toList());
        }
    }

    @Test
    void shouldFollowUntilTrimmedOrClosed() throws Exception {
        Log log = client.log("followed");
        Follower follower = log.follow(Start.OLDEST);
        assertEquals(Optional.empty(), follower.poll(Duration.ZERO));
        log.append("a");
        assertEquals("a", next(follower));

        client.kv().commit(Txn.when().then(Op.append("followed", records("b", "c")), Op.trim("followed", 3)));
        assertFails(Kind.TRIMMED, 3, follower::next);

        Follower idle = log.follow(Start.position(4));
        FutureTask<LogRecord> waiting = new FutureTask<>(idle::next);
        new Thread(waiting).start();
        idle.close();
        assertEquals(
                Kind.CANCELLED,
                ((CairnException) assertThrows(ExecutionException.class, () -> Await.result(waiting))
                                .getCause())
                        .kind());

        CairnClient other = patient(cluster.endpoints()).build();
        Follower orphan = other.log("followed").follow(Start.position(4));
        other.close();
        assertEquals(
                Kind.CANCELLED,
                assertThrows(CairnException.class, () -> next(orphan)).kind());
    }

    @Test
    void shouldShowLogsInTheTraffic() throws Exception {
        var recording = client.traffic().requests(Bytes.utf8("observed"), "", "");
        List<Traffic.Request> seen = new ArrayList<>();
        Await.until("a recorded append and read", () -> {
            client.log("observed").read(Start.position(client.log("observed").append("x")));
            for (String endpoint : cluster.endpoints()) {
                seen.addAll(recording.poll(endpoint, false).get().requests());
            }
            return seen.stream().map(Traffic.Request::method).toList().containsAll(List.of("LogAppend", "LogRead"));
        });
    }

    @Test
    void shouldAppendOnceIfTheResponseIsLost() throws Exception {
        try (LossyProxy proxy = new LossyProxy(cluster.endpoints().get(0));
                CairnClient unlucky = patient(List.of(proxy.endpoint())).build()) {
            Log log = unlucky.log("lost");
            log.append("a");
            proxy.loseResponses();
            CompletableFuture<Long> lost = log.async().append("b");
            CompletableFuture<Long> behind = log.async().append("c");
            Await.until("the append", () -> client.log("lost").info().next() > 2);

            proxy.disconnect();

            assertEquals(List.of(2L, 3L), List.of(Await.result(lost), Await.result(behind)));
            assertEquals(List.of("a", "b", "c"), texts(log));
        }
    }

    @Test
    void shouldAppendOnceAndInOrderWhileTheLeaderIsKilled() throws Exception {
        appendThroughKills("one kill", 1);
    }

    @Test
    @Tag("slow") // Covered in the push tier by shouldAppendOnceAndInOrderWhileTheLeaderIsKilled
    void shouldAppendOnceAndInOrderThroughManyKills() throws Exception {
        appendThroughKills("many kills", 12);
    }

    /** Uses several clients, because each one picks a peer at random. */
    private static void appendThroughKills(String name, int kills) throws Exception {
        List<CairnClient> clients = Stream.generate(
                        () -> patient(cluster.endpoints()).build())
                .limit(6)
                .toList();
        Map<Long, String> acknowledged = new ConcurrentHashMap<>();
        AtomicBoolean done = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Follower> followers = clients.stream()
                .map(each -> each.log(name).follow(Start.position(1)))
                .toList();
        try {
            List<Future<?>> writers = new ArrayList<>();
            for (CairnClient each : clients) {
                writers.add(threads.submit(() -> write(each.log(name), acknowledged, done)));
            }
            for (int kill = 0; kill < kills; kill++) {
                awaitProgress(acknowledged);
                String leader = cluster.leader();
                cluster.kill(leader);
                awaitProgress(acknowledged);
                cluster.start(leader);
            }
            done.set(true);
            for (Future<?> writer : writers) {
                Await.result(writer);
            }

            List<String> expected = List.copyOf(new TreeMap<>(acknowledged).values());
            assertEquals(expected, texts(client.log(name)));
            for (Follower follower : followers) {
                for (String record : expected) {
                    assertEquals(record, next(follower));
                }
            }
        } finally {
            threads.shutdownNow();
            clients.forEach(CairnClient::close);
        }
    }

    private static void write(Log log, Map<Long, String> acknowledged, AtomicBoolean done) {
        for (long last = 0; !done.get(); ) {
            List<String> records =
                    Stream.generate(() -> UUID.randomUUID().toString()).limit(5).toList();
            List<CompletableFuture<Long>> positions =
                    records.stream().map(log.async()::append).toList();
            for (int i = 0; i < records.size(); i++) {
                long position = positions.get(i).join();
                assertTrue(position > last, "out of order");
                assertNull(acknowledged.put(position, records.get(i)));
                last = position;
            }
        }
    }

    private static void awaitProgress(Map<Long, String> acknowledged) {
        int goal = acknowledged.size() + 100;
        Await.until("appends", () -> acknowledged.size() >= goal);
    }

    @Test
    @Tag("slow") // Covered in the push tier by LogServiceIT.shouldTerminateTheCallOnAPeerThatIsCutOff
    void shouldFollowAnotherPeerIfOneIsCutOffOrFrozen() throws Exception {
        for (Consumer<String> fault : List.<Consumer<String>>of(cluster::isolate, cluster::pause)) {
            try (CairnClient reader = CairnClient.builder(cluster.endpoints()).build();
                    Follower follower = reader.log("cut off")
                            .follow(Start.position(client.log("cut off").info().next()))) {
                String name = Await.value(
                                "a waiting reader", LogClusterIT::peersWithReaders, peers -> peers.size() == 1)
                        .get(0);
                List<String> others = new ArrayList<>(cluster.endpoints());
                others.removeAll(cluster.peer(name).endpoints());
                fault.accept(name);
                try (CairnClient writer = patient(others).build()) {
                    writer.log("cut off").append("a");
                    assertEquals("a", next(follower));
                } finally {
                    cluster.heal(name);
                }
            }
            Await.until("no reader", () -> peersWithReaders().isEmpty());
        }
    }

    private static List<String> peersWithReaders() {
        return cluster.running().stream()
                .filter(name -> !cluster.peer(name)
                        .metrics()
                        .getGauges()
                        .get("cairn." + name + ".cairn_log_followers")
                        .getValue()
                        .equals(0L))
                .toList();
    }
}
