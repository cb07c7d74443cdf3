package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Compare;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Cursor;
import io.cairn.client.CursorConsumer;
import io.cairn.client.DeadLetter;
import io.cairn.client.Follower;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Sequenced;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.Codec;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Cursors and the consumer loop on top of them. The state machine appends each command to the log of that name, and rejects "no". */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsumerIT {
    private static final ConsumerOptions QUICK = ConsumerOptions.DEFAULTS
            .maxAttempts(3)
            .maxBackoff(Duration.ofMillis(50))
            .takeoverTimeout(Duration.ofMillis(500));

    private enum Code {
        NOT_NOW
    }

    private CairnCluster cluster;
    private CairnClient client;

    private static Bytes apply(Bytes command, Transaction transaction) {
        if (command.text().equals("no")) {
            throw new Rejection(Code.NOT_NOW, "try again later");
        }
        transaction.append(command.text(), command);
        transaction.append("audit", command);
        return command;
    }

    @BeforeAll
    void start() {
        cluster =
                CairnCluster.builder().peers(3).stateMachine(ConsumerIT::apply).start();
        cluster.submit(Bytes.utf8("warm")).join();
        client = CairnClient.builder(cluster.endpoints())
                .requestTimeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterAll
    void close() {
        CloseStack.inOrder(client, cluster);
    }

    private Log log(String name, String... records) {
        Stream.of(records).forEach(client.log(name)::append);
        return client.log(name);
    }

    private List<String> read(String log) {
        return client.log(log).typed(Codec.STRING).read(Start.OLDEST).toList();
    }

    private static List<Op> copy(LogRecord record) {
        return List.of(Op.append(record.log() + "-copy", record.value()));
    }

    private void awaitCaughtUp(Log log) {
        Await.until("the consumer has caught up", () -> log.cursors().stream().anyMatch(cursor -> cursor.lag() == 0));
    }

    @Test
    void shouldNotCommitPastARecordWhoseCommitHasFailed() throws InterruptedException {
        try (Cursor cursor = log("failed", "a", "b").cursor("c")) {
            LogRecord first = cursor.next();
            LogRecord second = cursor.next();
            Txn rejected = Txn.when().then(Op.txn(Txn.when().then(cursor.movePast(first))), Op.submit("no"));
            assertEquals(
                    Optional.of("NOT_NOW"),
                    assertThrows(CairnException.class, () -> client.kv().commit(rejected))
                            .rejectionCode());

            client.kv()
                    .commit(Txn.when(Compare.modRevision("missing", Compare.Relation.EQUAL, 7))
                            .then(cursor.movePast(first)));
            assertEquals(
                    Kind.REJECTED,
                    assertThrows(CairnException.class, () -> cursor.commit(second))
                            .kind());
            assertEquals(2, client.log("failed").cursors().get(0).lag());
            cursor.commit(first);
            cursor.commit(second);
        }
    }

    @Test
    void shouldNotCommitARecordThatTheCursorHasNotReturned() throws InterruptedException {
        LogRecord foreign = log("foreign", "a").read(Start.OLDEST).findFirst().orElseThrow();
        List<LogRecord> own = log("own", "a", "b").read(Start.OLDEST).toList();
        try (Cursor cursor = client.log("own").cursor("c")) {
            cursor.next();
            assertThrows(IllegalArgumentException.class, () -> cursor.commit(foreign));
            assertThrows(IllegalArgumentException.class, () -> cursor.commit(own.get(1)));
        }
    }

    @Test
    void shouldNotifyAWaitingConsumerOfATakeoverAResetAndADeletion() {
        Log log = log("waiting");
        try (Cursor taken = log.cursor("taken");
                Cursor reset = log.cursor("reset");
                Cursor deleted = log.cursor("deleted")) {
            log.cursor("taken").close();
            log.resetCursor("reset", Start.END);
            log.deleteCursor("deleted");
            for (Cursor cursor : List.of(taken, reset, deleted)) {
                assertEquals(
                        Kind.FENCED,
                        assertThrows(CairnException.class, () -> cursor.poll(Await.LONG))
                                .kind());
            }
        }
    }

    @Test
    void shouldDeliverNoEarlierRecordForATimeInTheFuture() throws InterruptedException {
        Log log = log("future", "a");
        Instant later = Instant.now().plusSeconds(2);
        try (Follower follower = log.follow(Start.time(later))) {
            Optional<LogRecord> first = Await.value(
                    "a record",
                    () -> {
                        log.append("r");
                        return follower.poll(Duration.ofMillis(100));
                    },
                    Optional::isPresent);
            assertFalse(first.orElseThrow().time().isBefore(later));
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> log.resetCursor("c", Start.time(Instant.now().plusSeconds(60))));
    }

    @Test
    void shouldMoveOnlyThePoisonRecordsOfABatchToTheDeadLetterLog() {
        Log log = log("poison", "a", "throws", "b", "rejected", "c");
        try (CursorConsumer consumer = log.consumeBatches(
                "poison",
                QUICK,
                records -> records.stream()
                        .map(record -> switch (record.value().text()) {
                            case "throws" -> {
                                Thread.currentThread().interrupt();
                                throw new AssertionError("cannot\nparse");
                            }
                            case "rejected" -> Op.submit("no");
                            default -> copy(record).get(0);
                        })
                        .toList())) {
            awaitCaughtUp(log);
            assertTrue(consumer.isActive());
        }
        assertEquals(List.of("a", "b", "c"), read("poison-copy"));
        List<DeadLetter> letters = client.log("dead-letter/poison")
                .read(Start.OLDEST)
                .map(DeadLetter::of)
                .toList();
        assertEquals(
                new DeadLetter(
                        log.read(Start.position(2)).findFirst().orElseThrow(),
                        "java.lang.AssertionError: cannot parse",
                        true),
                letters.get(0));
        assertEquals(
                List.of(2L, 4L),
                letters.stream().map(letter -> letter.record().position()).toList());
    }

    @Test
    void shouldProcessEachRecordOnceThroughATakeoverAndAKilledLeader() throws InterruptedException {
        Log log = log("takeover");
        List<String> records = IntStream.range(0, 200).mapToObj(String::valueOf).toList();
        CursorConsumer first = log.consume("takeover", QUICK, ConsumerIT::copy);
        Await.until("the first is active", first::isActive);
        CursorConsumer second = log.consume("takeover", QUICK, ConsumerIT::copy);
        first.pause();
        Await.until("the first stands by", () -> !first.isActive() && second.isActive());
        first.resume();

        log.append(records.stream().map(Bytes::utf8).toList());
        Await.until("some are processed", () -> !read("takeover-copy").isEmpty());
        String leader = cluster.leader();
        cluster.kill(leader);
        second.close();
        cluster.start(leader);
        log.append("last");
        awaitCaughtUp(log);

        assertEquals(Stream.concat(records.stream(), Stream.of("last")).toList(), read("takeover-copy"));
        log.deleteCursor("takeover");
        assertThrows(ExecutionException.class, () -> Await.result(first.stopped()));
    }

    @Test
    void shouldCommitGatheredAppendsOnceIfTheLeaderIsKilledMeanwhile() throws InterruptedException {
        Log log = log("gathered");
        List<String> records =
                IntStream.range(0, 30_000).mapToObj(String::valueOf).toList();
        long last = log.appendSequenced(records.stream().map(Bytes::utf8).toList(), "")
                .sequence();
        CountDownLatch gathering = new CountDownLatch(1);
        CountDownLatch killed = new CountDownLatch(1);
        String leader = cluster.leader();

        try (CursorConsumer consumer = log.consume("gathered", record -> {
            if (record.position() == 10_000) {
                gathering.countDown();
            } else if (record.position() == 15_000) {
                killed.await();
            }
            return copy(record);
        })) {
            Await.latch(gathering);
            cluster.kill(leader);
            killed.countDown();
            assertTrue(log.awaitCursor("gathered", last, Await.LONG));
            assertEquals(List.of(), consumer.problems());
        }
        cluster.start(leader);
        assertEquals(records, read("gathered-copy"));
    }

    @Test
    void shouldCommitTheCurrentRecordWhenItsClientIsClosed() throws ExecutionException {
        log("stop", "a", "b");
        CountDownLatch handling = new CountDownLatch(1);
        CursorConsumer consumer;
        try (CairnClient own = CairnClient.builder(cluster.endpoints())
                .requestTimeout(Await.LONG)
                .build()) {
            Thread closing = Thread.currentThread();
            consumer = own.log("stop").consume("stop", record -> {
                handling.countDown();
                Await.until(
                        "the client waits",
                        () -> Stream.of(closing.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().equals(CursorConsumer.class.getName())
                                        && frame.getMethodName().equals("close")));
                return copy(record);
            });
            Await.latch(handling);
        }
        Await.result(consumer.stopped());
        assertEquals(List.of("a"), read("stop-copy"));
        assertEquals(1, client.log("stop").cursors().get(0).lag());
    }

    @Test
    void shouldLetAWriterWaitForAProjection() throws InterruptedException {
        Log log = log("projected");
        List<CompletableFuture<Sequenced<Long>>> appends = Stream.generate(
                        () -> log.async().appendSequenced(List.of(Bytes.EMPTY, Bytes.EMPTY), ""))
                .limit(20)
                .toList();
        assertEquals(
                appends.stream().map(append -> append.join().sequence()).toList(),
                log.read(Start.OLDEST)
                        .filter(record -> record.position() % 2 == 0)
                        .map(LogRecord::sequence)
                        .toList());
        Sequenced<Bytes> command = client.machine().submitSequenced(Bytes.utf8("projected"), "key");
        assertEquals(command, client.machine().submitSequenced(Bytes.utf8("projected"), "key"));
        log.resetCursor("view", Start.OLDEST);
        assertFalse(log.awaitCursor("view", command.sequence(), Duration.ofMillis(50)));

        CursorConsumer view = log.consume("view", ConsumerIT::copy);
        assertTrue(log.awaitCursor("view", command.sequence(), Await.LONG));
        assertEquals(41, read("projected-copy").size());
        view.close();
    }

    @Test
    void shouldTakeTheIdempotencyKeyOfAnAppendFromItsHttpHeader() throws Exception {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        List<Integer> codes = new ArrayList<>();
        for (String more : List.of("", "", ", \"idempotency_key\": \"other\"")) {
            HttpRequest append = HttpRequest.newBuilder(
                            URI.create("http://" + cluster.endpoints().get(0) + "/v3/log/append"))
                    .header("Idempotency-Key", "once")
                    .POST(HttpRequest.BodyPublishers.ofString(
                            "{\"log\": \"http\", \"records\": [\"YQ==\"]" + more + "}"))
                    .build();
            codes.add(http.send(append, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
        assertEquals(List.of(200, 200, 400), codes);
        assertEquals(List.of("a"), read("http"));
    }

    @Test
    void shouldConsumeItsWayOutOfAFullQuotaAndAnswerRepeatsMeanwhile() {
        try (CairnCluster small = CairnCluster.builder()
                .peers(1)
                .setting("quota-backend-bytes", "4MiB")
                .start()) {
            Log log = small.client().log("full");
            log.resetCursor("c", Start.OLDEST);
            log.retain(Log.Retention.NONE.records(1).waitingForCursors());
            List<Bytes> records = List.of(Bytes.unsafeWrap(new byte[100_000]));
            long first = log.append(records, "first");
            assertEquals(
                    Kind.NO_SPACE,
                    assertThrows(
                                    CairnException.class,
                                    () -> IntStream.range(0, 1000).forEach(i -> log.append(records)))
                            .kind());
            Await.until(
                    "the alarm",
                    () -> !small.client().maintenance().alarms().alarms().isEmpty());

            List<CompletableFuture<Long>> repeats = Stream.of("new", "first", "newer", "first")
                    .map(key -> log.async().append(records, key).exceptionally(full -> 0L))
                    .toList();
            assertEquals(
                    List.of(0L, first, 0L, first),
                    repeats.stream().map(CompletableFuture::join).toList());

            log.consume(
                    "c",
                    record -> List.of(Op.append("sizes", "" + record.value().length())));
            Await.until(
                    "the alarm is cleared",
                    () -> small.client().maintenance().alarms().alarms().isEmpty());
            assertEquals(
                    Duration.ofHours(1),
                    small.client()
                            .maintenance()
                            .retainIdempotencyKeys(Duration.ofHours(1))
                            .retention());
        }
    }

    @Test
    void shouldLeaveARecordThatKeepsFailingOnceItsCursorIsReset() {
        Log log = log("stuck", "poison", "b");
        AtomicInteger failures = new AtomicInteger();
        CursorConsumer consumer = log.consume("stuck", QUICK.maxAttempts(Integer.MAX_VALUE), record -> {
            if (record.position() == 1) {
                throw new IllegalStateException("failure " + failures.incrementAndGet());
            }
            return copy(record);
        });
        Await.until("it has failed", () -> failures.get() > 3);
        log.resetCursor("stuck", Start.position(2));
        awaitCaughtUp(log);
        consumer.close();
        assertEquals(List.of("b"), read("stuck-copy"));
    }

    @Test
    void shouldNotStartOverIfItsCursorIsDeletedDuringAnOutage() {
        Log log = log("deleted", "a", "b");
        CursorConsumer consumer = log.consume("deleted", QUICK, record -> {
            if (record.position() == 2) {
                log.deleteCursor("deleted");
                throw new ExecutionException(
                        new CairnException(Kind.NO_LEADER, CairnException.Applied.NO, "no leader", null));
            }
            return copy(record);
        });
        assertThrows(ExecutionException.class, () -> Await.result(consumer.stopped()));
        assertEquals(List.of("a"), read("deleted-copy"));
    }

    @Test
    void shouldRejectOnlyWritesWithANewKeyWhenIdempotencyKeysFillTheQuota() {
        try (CairnCluster small = CairnCluster.builder()
                .peers(1)
                .setting("quota-backend-bytes", "4MiB")
                .start()) {
            Log log = small.client().log("keyed");
            log.retain(Log.Retention.NONE.records(1));
            List<Bytes> records = List.of(Bytes.EMPTY);
            long first = log.append(records, "first");
            Await.until(
                    "keyed writes are rejected",
                    () -> IntStream.range(0, 100)
                            .mapToObj(i -> log.async()
                                    .append(
                                            records,
                                            UUID.randomUUID().toString().repeat(3))
                                    .exceptionally(full -> 0L))
                            .toList()
                            .stream()
                            .map(CompletableFuture::join)
                            .toList()
                            .contains(0L));
            assertEquals(
                    Kind.NO_SPACE,
                    assertThrows(CairnException.class, () -> log.append(records, "new"))
                            .kind());
            assertEquals(first, log.append(records, "first"));
            log.append(List.of(Bytes.unsafeWrap(new byte[100_000])));
            assertEquals(List.of(), small.client().maintenance().alarms().alarms());
        }
    }
}
