package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.Append;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Checkpoint;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Cursor;
import io.cairn.client.CursorConsumer;
import io.cairn.client.DeadLetter;
import io.cairn.client.Follower;
import io.cairn.client.KeyRange;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.client.NonRetryableException;
import io.cairn.client.Op;
import io.cairn.client.Sequenced;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.client.admin.Auth;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.common.Shard;
import io.cairn.testkit.Await;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cursor passes a record only when it was processed, or is stored elsewhere. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsumerSafetyIT {
    private static final ConsumerOptions QUICK = ConsumerOptions.DEFAULTS.maxBackoff(Duration.ofMillis(50));

    private CairnCluster cluster;
    private CairnClient client;

    @BeforeAll
    void start() {
        cluster = CairnCluster.builder().peers(1).start();
        client = cluster.client();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private long append(String log, String... values) {
        return client.log(log)
                .appendSequenced(Stream.of(values).map(Bytes::utf8).toList(), "")
                .sequence();
    }

    private List<String> read(String log) {
        return client.log(log).typed(Codec.STRING).read(Start.OLDEST).toList();
    }

    private static CursorConsumer.RecordHandler copyTo(String log) {
        return record -> List.of(Op.append(log, record.value()));
    }

    private static void awaitProblem(CursorConsumer consumer, String text) {
        Await.until(
                "a problem with " + text, () -> consumer.problems().toString().contains(text));
    }

    @Test
    void shouldOutlastAnOutageOfTheHandlersDatabase() throws InterruptedException {
        Log log = client.log("outage");
        long last = append("outage", "opened", "deposited");
        AtomicBoolean down = new AtomicBoolean(true);
        try (CursorConsumer consumer = log.consume("outage", QUICK, record -> {
            if (down.get()) {
                throw new ConnectException("the database is restarting");
            }
            return copyTo("outage-view").handle(record);
        })) {
            Await.until("many attempts", () -> log.cursors().stream().anyMatch(cursor -> cursor.failures() > 20));
            awaitProblem(consumer, "the database is restarting");
            assertFalse(log.awaitCursor("outage", last, Duration.ZERO));
            assertTrue(log.cursors().get(0).stalled().toNanos() > 0);
            down.set(false);
            assertTrue(log.awaitCursor("outage", last, Await.LONG));
            Await.until("no problem is left", () -> consumer.problems().isEmpty());
        }
        assertEquals(List.of("opened", "deposited"), read("outage-view"));
    }

    @Test
    void shouldNotReportAWriteWithADeadLetterAsProcessed() throws InterruptedException {
        Log log = client.log("typed");
        long spoiled = append("typed", "not a number", "1");
        try (CursorConsumer consumer = log.consume("typed", QUICK, Codec.LONG, (value, delivery) -> List.of())) {
            assertEquals(
                    Kind.FAILED_PRECONDITION,
                    assertThrows(CairnException.class, () -> log.awaitCursor("typed", spoiled, Await.LONG))
                            .kind());
            assertTrue(log.awaitCursor("typed", append("typed", "2"), Await.LONG));
            assertEquals(List.of(), consumer.problems());
        }
        assertEquals(1, read("dead-letter/typed").size());
    }

    /** The client combines concurrent appends, to one log in one request, and to many in one entry. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldBlameADeadLetterOnlyOnItsOwnWrite(int logs) throws InterruptedException {
        String prefix = "blame-" + logs + "/";
        List<CompletableFuture<Sequenced<Long>>> writes = IntStream.range(0, 100)
                .mapToObj(i -> client.log(prefix + i % logs)
                        .async()
                        .appendSequenced(List.of(Bytes.utf8(i % 25 == 10 ? "bad" : "1")), ""))
                .toList();
        try (CursorConsumer _ = client.logs(prefix).consume("blame", QUICK, Codec.LONG, (_, _) -> List.of())) {
            for (int i = 0; i < writes.size(); i++) {
                Log log = client.log(prefix + i % logs);
                long sequence = writes.get(i).join().sequence();
                if (i % 25 == 10) {
                    assertEquals(
                            CairnException.Applied.NO,
                            assertThrows(CairnException.class, () -> log.awaitCursor("blame", sequence, Await.LONG))
                                    .applied());
                } else {
                    assertTrue(log.awaitCursor("blame", sequence, Await.LONG));
                }
            }
        }
    }

    @Test
    void shouldSayThatItIsUnknownWhetherAnOldWriteHasADeadLetter() {
        Log log = client.log("old");
        append("old", "bad");
        long between = append("old", "1");
        IntStream.range(0, 17).forEach(_ -> append("old", "bad"));
        try (CursorConsumer _ = log.consume("old", QUICK, Codec.LONG, (_, _) -> List.of())) {
            Await.until(
                    "it has caught up",
                    () -> log.cursors().stream().anyMatch(cursor -> cursor.state() == Cursor.State.CAUGHT_UP));
        }
        assertEquals(
                CairnException.Applied.UNKNOWN,
                assertThrows(CairnException.class, () -> log.awaitCursor("old", between, Await.LONG))
                        .applied());
    }

    @Test
    void shouldConsumeATagWhileOtherRecordsAreTrimmed() throws InterruptedException {
        Logs logs = client.logs("tagged/");
        Log log = client.log("tagged/1");
        try (CursorConsumer consumer = logs.tagged("t").consume("tagged", QUICK, copyTo("tagged-copy"))) {
            Await.until("it is active", consumer::isActive);
            for (int i = 1; i <= 20; i++) {
                client.kv().commit(Txn.when().then(Op.append("tagged/2", "other"), Op.trim("tagged/2", i + 1)));
                assertTrue(log.awaitCursor(
                        "tagged",
                        log.append(Append.of(NewRecord.of("" + i).tag("t"))).sequence(),
                        Await.LONG));
            }
        }
        assertEquals(20, read("tagged-copy").size());
    }

    @Test
    void shouldNotReturnAnEmptyRecordForADeadLetterWithoutItsValue() {
        append("old-letters", "orders\t7\t9\t2026-01-01T00:00:00Z\t1572832\ttoo large\n");
        DeadLetter letter = DeadLetter.of(
                client.log("old-letters").read(Start.OLDEST).findFirst().orElseThrow());
        assertTrue(assertThrows(IllegalStateException.class, letter::record)
                .getMessage()
                .contains("record 7 of the log orders"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset", "skip", "option"})
    void shouldRepeatAndSkipNoOtherRecordAfterATrim(String remedy) throws InterruptedException {
        Logs orders = client.logs(remedy + "/");
        ConsumerOptions sharded = QUICK.shards(4);
        String invoices = remedy + "-invoices";
        try (CursorConsumer first = orders.consume("billing", sharded, copyTo(invoices))) {
            assertTrue(orders.awaitCursor("billing", append(remedy + "/0", "0"), Await.LONG));
            assertEquals(List.of(), first.problems());
        }
        append(remedy + "/0", "erased");
        client.log(remedy + "/0").trim(3);
        long last = IntStream.rangeClosed(1, 40)
                .mapToLong(order -> append(remedy + "/" + order, "" + order))
                .max()
                .orElseThrow();
        long unaffected = IntStream.rangeClosed(1, 40)
                .filter(order -> !Shard.of(remedy + "/0", 4).contains(remedy + "/" + order))
                .count();
        try (CursorConsumer billing =
                orders.consume("billing", sharded.skipRemoved(remedy.equals("option")), copyTo(invoices))) {
            if (!remedy.equals("option")) {
                awaitProblem(billing, "cairn log cursor reset --skip-removed --prefix " + remedy + "/ billing");
                Await.until("the other shards are done", () -> read(invoices).size() == 1 + unaffected);
                assertEquals(
                        Kind.TRIMMED,
                        assertThrows(CairnException.class, () -> orders.peek("billing"))
                                .kind());
            }
            if (remedy.equals("reset")) {
                orders.resetCursor(
                        "billing",
                        Start.skippingRemovedAfter(orders.cursors().get(0).after()));
            } else if (remedy.equals("skip")) {
                orders.skipRemoved("billing");
            }
            assertTrue(orders.awaitCursor("billing", last, Await.LONG));
            Await.until("no problem is left", () -> billing.problems().isEmpty());
            assertThrows(CairnException.class, () -> orders.resetCursor("billing", Start.skippingRemovedAfter(0)));
        }
        assertEquals(
                IntStream.rangeClosed(0, 40).boxed().toList(),
                read(invoices).stream().map(Integer::valueOf).sorted().toList());
    }

    @Test
    void shouldResumeFromACheckpointPastOldRemovalsButNotNewOnes() throws InterruptedException {
        Logs logs = client.logs("own/");
        long first = append("own/1", "a");
        append("own/2", "removed before the reader started");
        append("own/1", "b");
        client.log("own/2").delete();
        Checkpoint checkpoint;
        try (Follower reader = logs.follow(Start.OLDEST)) {
            assertThrows(IllegalStateException.class, reader::checkpoint);
            reader.next();
            checkpoint = Checkpoint.parse(reader.checkpoint().toString());
        }
        assertThrows(CairnException.class, () -> logs.read(Start.after(first)));
        assertEquals(
                List.of("b"),
                logs.read(Start.at(checkpoint))
                        .map(record -> record.value().text())
                        .toList());
        client.log("own/1").trim(3);
        assertEquals(
                Kind.TRIMMED,
                assertThrows(CairnException.class, () -> logs.read(Start.at(checkpoint)))
                        .kind());
    }

    @Test
    void shouldLeaveTheCursorToItsRunningConsumer() throws InterruptedException {
        Log log = client.log("held");
        try (CursorConsumer healthy = log.consume("held", QUICK, copyTo("held-copy"))) {
            Await.until("it is active", healthy::isActive);
            assertEquals(
                    Kind.REJECTED,
                    assertThrows(CairnException.class, () -> log.cursor("held")).kind());
            assertTrue(log.awaitCursor("held", append("held", "a"), Await.LONG));
        }
        log.cursor("held").close();
    }

    @Test
    void shouldBlockWithoutPermissionForADeadLetterAndLetRetentionWaitForAReader() {
        try (CairnCluster secured =
                CairnCluster.builder().peers(1).setting("bcrypt-cost", "4").start()) {
            Auth auth = secured.client().auth();
            for (String name : List.of("root", "app")) {
                auth.addUser(name, "secret");
                auth.addRole(name);
                auth.grantRole(name, name);
            }
            auth.grantPermission("app", new Auth.Permission(Auth.Permission.Kind.READ, KeyRange.key("orders")));
            auth.grantPermission(
                    "app", new Auth.Permission(Auth.Permission.Kind.READ_WRITE, KeyRange.prefix("billing")));
            auth.enable();
            try (CairnClient root = CairnClient.builder(secured.endpoints())
                            .user("root", "secret")
                            .build();
                    CairnClient app = CairnClient.builder(secured.endpoints())
                            .user("app", "secret")
                            .build()) {
                Log orders = root.log("orders");
                List.of("poison", "good").forEach(orders::append);
                awaitProblem(
                        app.log("orders").consume("billing", QUICK, record -> {
                            throw new NonRetryableException("cannot bill");
                        }),
                        "write permission");
                Log.Retention waiting = Log.Retention.NONE.records(1).waitingForCursors();
                assertEquals(1, orders.retain(waiting).first());

                Runnable create = () -> app.log("orders").resetCursor("billing-later", Start.OLDEST);
                assertTrue(assertThrows(CairnException.class, create::run)
                        .getMessage()
                        .contains("cursor reserve"));
                app.log("orders").reserveCursor("billing-later");
                create.run();
                assertThrows(CairnException.class, () -> app.log("orders").protectCursor("billing-later"));
                orders.retain(waiting);
                assertEquals(
                        List.of(true, false),
                        orders.cursors().stream()
                                .map(Cursor.Info::holdsRetention)
                                .toList());
                orders.protectCursor("billing-later");
                assertEquals(
                        List.of(true, true),
                        orders.cursors().stream()
                                .map(Cursor.Info::holdsRetention)
                                .toList());
                assertEquals(2, orders.cursors().get(0).lag());
            }
        }
    }

    @Test
    void shouldPeekAtTheRecordsThatEachShardHasLeft() throws InterruptedException {
        Logs logs = client.logs("peek/");
        String blocked = "peek/0";
        String other = IntStream.range(1, 40)
                .mapToObj(i -> "peek/" + i)
                .filter(log -> !Shard.of(blocked, 4).contains(log))
                .findFirst()
                .orElseThrow();
        append(blocked, "left");
        long done = append(other, "done");
        CursorConsumer consumer = logs.consume("peek", QUICK.shards(4), record -> {
            if (record.log().equals(blocked)) {
                throw new ConnectException("down");
            }
            return List.of();
        });
        assertTrue(client.log(other).awaitCursor("peek", done, Await.LONG));
        assertEquals(
                List.of("left"),
                logs.peek("peek").map(record -> record.value().text()).toList());
        consumer.close();
    }
}
