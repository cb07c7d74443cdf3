package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Cursor;
import io.cairn.client.CursorConsumer;
import io.cairn.client.DeadLetter;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.client.NonRetryableException;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.Codec;
import io.cairn.common.Shard;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Several instances of a consumer, which hold the shards of one cursor with leases. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedConsumerIT {
    private static final ConsumerOptions QUICK =
            ConsumerOptions.DEFAULTS.maxAttempts(3).maxBackoff(Duration.ofMillis(50));

    /** With this timeout, a test would time out if a handover waited for a lease to expire. */
    private static final ConsumerOptions SHARDED = QUICK.shards(8).takeoverTimeout(Duration.ofHours(1));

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

    private long appendToAll(String prefix, String value) {
        return IntStream.range(0, 40)
                .mapToObj(log -> client.log(prefix + log).async().appendSequenced(List.of(Bytes.utf8(value)), ""))
                .toList()
                .stream()
                .mapToLong(append -> append.join().sequence())
                .max()
                .orElseThrow();
    }

    private static void awaitShares(List<CursorConsumer> consumers, Integer... sorted) {
        Await.until(
                "the shards are divided",
                () -> consumers.stream()
                        .map(CursorConsumer::activeShards)
                        .sorted()
                        .toList()
                        .equals(List.of(sorted)));
    }

    @Test
    void shouldHandleEachRecordOnceAndInOrderWhileInstancesJoinPauseAndLeave() throws InterruptedException {
        Logs logs = client.logs("scale/");
        Map<String, List<Long>> handled = new ConcurrentHashMap<>();
        CursorConsumer.RecordHandler handler = record -> {
            handled.computeIfAbsent(record.log(), log -> new CopyOnWriteArrayList<>())
                    .add(record.position());
            return List.of();
        };
        List<CursorConsumer> consumers = new ArrayList<>();
        for (int instance = 0; instance < 3; instance++) {
            consumers.add(logs.consume("scale", SHARDED, handler));
            appendToAll("scale/", "join");
        }
        awaitShares(consumers, 2, 3, 3);
        consumers.get(0).pause();
        appendToAll("scale/", "pause");
        awaitShares(consumers, 0, 4, 4);
        consumers.get(0).resume();
        consumers.get(1).close();
        long last = appendToAll("scale/", "leave");
        awaitShares(consumers, 0, 4, 4);

        assertTrue(logs.awaitCursor("scale", last, Await.LONG));
        consumers.forEach(CursorConsumer::close);
        assertEquals(40, handled.size());
        assertEquals(Set.of(List.of(1L, 2L, 3L, 4L, 5L)), Set.copyOf(handled.values()));
    }

    @Test
    void shouldDelayOnlyTheShardOfABadRecordAndTreatTheShardsAsOneCursor() throws InterruptedException {
        Logs logs = client.logs("bad/");
        Log bad = client.log("bad/poison");
        long poison = bad.appendSequenced(List.of(Bytes.utf8("poison")), "").sequence();
        Shard blocked = IntStream.range(0, 8)
                .mapToObj(index -> new Shard(index, 8))
                .filter(shard -> shard.contains(bad.name()))
                .findFirst()
                .orElseThrow();
        Log good = IntStream.range(0, 40)
                .mapToObj(log -> client.log("bad/" + log))
                .filter(log -> !blocked.contains(log.name()))
                .findFirst()
                .orElseThrow();
        long last = good.appendSequenced(List.of(Bytes.utf8("1")), "").sequence();
        CursorConsumer consumer =
                logs.consume("bad", SHARDED.maxAttempts(Integer.MAX_VALUE), Codec.STRING, (value, delivery) -> {
                    Long.parseLong(value);
                    return List.of();
                });

        assertTrue(good.awaitCursor("bad", last, Await.LONG));
        assertFalse(bad.awaitCursor("bad", poison, Duration.ZERO));
        assertFalse(logs.awaitCursor("bad", last, Duration.ZERO));
        Cursor.Info info = logs.cursors().get(0);
        assertEquals(List.of(1, 8, 1L), List.of(logs.cursors().size(), info.shards(), info.lag()));
        assertTrue(info.after() < poison);
        good.delete();
        assertThrows(CairnException.class, bad::delete);
        assertThrows(CairnException.class, () -> logs.cursor("bad"));

        logs.resetCursor("bad", Start.END);
        assertTrue(logs.awaitCursor("bad", last, Duration.ZERO));
        assertTrue(logs.deleteCursor("bad"));
        assertThrows(ExecutionException.class, () -> Await.result(consumer.stopped()));
        assertEquals(List.of(), logs.cursors());
    }

    @Test
    void shouldKeepThePositionWhenACursorIsSplit() throws InterruptedException {
        Logs logs = client.logs("split/");
        appendToAll("split/", "skipped");
        logs.resetCursor("split", Start.END);
        // The last count is not a multiple of the one before, so the cursor keeps its shards.
        for (int shards : List.of(1, 2, 4, 6)) {
            long last = appendToAll("split/", "value");
            CursorConsumer consumer = logs.consume(
                    "split", SHARDED.shards(shards), record -> List.of(Op.append("split-copy", record.value())));
            assertTrue(logs.awaitCursor("split", last, Await.LONG));
            consumer.close();
        }
        assertEquals(4, logs.cursors().get(0).shards());
        assertEquals(4 * 40 + 1, client.log("split-copy").info().next());
    }

    @Test
    void shouldContinueTheAttemptsOfAnotherInstanceAndNotRepeatEarlierRecords() throws InterruptedException {
        Log log = client.log("attempts");
        long last = log.appendSequenced(List.of(Bytes.utf8("good"), Bytes.utf8("bad")), "")
                .sequence();
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        CursorConsumer.ValueHandler<String> handler = (value, delivery) -> {
            calls.add(value + delivery.attempt());
            if (value.equals("bad")) {
                throw new IllegalStateException("outer", new IOException("inner"));
            }
            return List.of();
        };
        CursorConsumer first =
                log.typed(Codec.STRING).consume("attempts", QUICK.maxBackoff(Duration.ofDays(1)), handler);
        Await.until("the first attempt has failed", () -> calls.size() == 2);

        CursorConsumer second = log.typed(Codec.STRING).consume("attempts", QUICK, handler);
        first.stop();
        assertThrows(CairnException.class, () -> log.awaitCursor("attempts", last, Await.LONG));

        CloseStack.inOrder(first, second);
        assertEquals(List.of("good1", "bad1", "bad2", "bad3"), List.copyOf(calls));
        assertTrue(deadLetters("attempts").get(0).error().endsWith("caused by java.io.IOException: inner"));
        assertEquals(1, log.cursors().get(0).deadLetters());
    }

    @Test
    void shouldReportARejectionToTheNextInstanceInTheLastAttempt() throws InterruptedException {
        Log log = client.log("refund");
        long last = log.appendSequenced(List.of(Bytes.EMPTY), "").sequence();
        CountDownLatch called = new CountDownLatch(1);
        CursorConsumer.ValueHandler<String> handler = (value, delivery) -> {
            called.countDown();
            return List.of(Op.appendAt("refunds", delivery.rejection().isPresent() ? 1 : 7, List.of(Bytes.EMPTY)));
        };
        CursorConsumer first =
                log.consume("refund", QUICK.maxAttempts(2).maxBackoff(Duration.ofDays(1)), Codec.STRING, handler);
        called.await();
        first.close();

        CursorConsumer second = log.consume("refund", QUICK.maxAttempts(2), Codec.STRING, handler);
        assertTrue(log.awaitCursor("refund", last, Await.LONG));
        second.close();
        assertEquals(1, client.log("refunds").read(Start.OLDEST).count());
    }

    @Test
    void shouldReleaseTheOtherShardsWhileASlowHandlerFinishes() throws InterruptedException {
        Logs logs = client.logs("slow/");
        appendToAll("slow/", "1");
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch finish = new CountDownLatch(1);
        CursorConsumer first = logs.consume("slow", SHARDED, record -> {
            called.countDown();
            finish.await();
            return List.of();
        });
        called.await();
        first.stop();

        try (CursorConsumer second = logs.consume("slow", SHARDED, record -> List.of())) {
            awaitShares(List.of(second), 7);
            finish.countDown();
            awaitShares(List.of(second), 8);
        }
    }

    private List<DeadLetter> deadLetters(String cursor) {
        return client.log("dead-letter/" + cursor)
                .read(Start.OLDEST)
                .map(DeadLetter::of)
                .toList();
    }

    @Test
    void shouldNotifyTheHandlerOfARejectionAndAcceptItsFinalError() throws InterruptedException {
        Log log = client.log("final");
        log.append("before the start");
        CursorConsumer consumer = log.consume(
                "final",
                QUICK.maxAttempts(Integer.MAX_VALUE).startNewCursorAt(Start.END),
                Codec.STRING,
                (value, delivery) -> {
                    if (delivery.rejection().isPresent()) {
                        throw new NonRetryableException(
                                delivery.rejection().get().kind() + " in attempt " + delivery.attempt());
                    }
                    return List.of(Op.appendAt("final-copy", 7, List.of(Bytes.EMPTY)));
                });
        Await.until("it is active", consumer::isActive);

        long last = log.appendSequenced(List.of(Bytes.EMPTY), "").sequence();
        assertThrows(CairnException.class, () -> log.awaitCursor("final", last, Await.LONG));
        consumer.close();
        assertEquals(1, deadLetters("final").size());
        assertTrue(deadLetters("final").get(0).error().endsWith("WRONG_POSITION in attempt 2"));
    }

    @Test
    void shouldKeepTheTimeoutOfAWaitDuringAnOutage() throws InterruptedException {
        try (CairnClient lost = CairnClient.builder(List.of("127.0.0.1:1"))
                .requestTimeout(Duration.ofHours(1))
                .connectTimeout(Duration.ofHours(1))
                .build()) {
            assertFalse(lost.log("any").awaitCursor("any", 1, Duration.ofMillis(100)));
        }
    }
}
