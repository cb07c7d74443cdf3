package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Follower;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that are longer than a page, and many that are small. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LogReadIT {
    /** More than a client buffers. */
    private static final int LONG_RECORDS = 8000;

    private final List<Bytes> mixed = new ArrayList<>();
    private CairnCluster cluster;
    private CairnClient client;

    @BeforeAll
    void start() {
        cluster = CairnCluster.builder().peers(1).start();
        client = cluster.client();
        Random random = new Random(1);
        for (int round = 0; round < 4; round++) {
            for (int size : new int[] {0, 1, 200, 3000, 20_000, 300_000}) {
                List<Bytes> values = Stream.generate(() -> noise(random, size))
                        .limit(Math.min(3000, 600_000 / (size + 1)))
                        .toList();
                client.log("mixed").append(values);
                client.log("mixed").append(NewRecord.of(values.getFirst()).tag("t"));
                mixed.addAll(values);
                mixed.add(values.getFirst());
            }
        }
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static Bytes noise(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.unsafeWrap(bytes);
    }

    private static Log longLog(CairnClient client, String name) {
        Random random = new Random(2);
        Log log = client.log(name);
        for (int i = 0; i < LONG_RECORDS; i += 1000) {
            log.append(Stream.generate(() -> noise(random, 1000)).limit(1000).toList());
        }
        return log;
    }

    private static Iterator<LogRecord> pastFirstPage(Stream<LogRecord> records) {
        Iterator<LogRecord> rest = records.iterator();
        IntStream.range(0, 1000).forEach(_ -> rest.next());
        return rest;
    }

    private long subscribers() {
        CairnPeer peer = cluster.peer(cluster.running().getFirst());
        return ((Number) peer.metrics()
                        .getGauges()
                        .get("cairn." + peer.name() + ".cairn_log_followers")
                        .getValue())
                .longValue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4000, 9001})
    void shouldReturnTheSameRecordsInEveryWay(int position) throws InterruptedException {
        Log log = client.log("mixed");
        List<LogRecord> read = log.read(Start.position(position)).toList();

        assertEquals(
                mixed.subList(position - 1, mixed.size()),
                read.stream().map(LogRecord::value).toList());
        assertEquals(read.reversed(), log.readBackwards().limit(read.size()).toList());
        assertEquals(
                read,
                client.logs("mix")
                        .read(Start.after(read.getFirst().sequence() - 1))
                        .toList());
        assertEquals(
                read.subList(0, 5001), log.read(Start.position(position), 5001).toList());
        try (Follower follower = log.follow(Start.position(position))) {
            for (LogRecord record : read) {
                assertEquals(record, follower.next());
            }
        }
    }

    @Test
    void shouldEndWhereTheLogEndedAtTheFirstPage() {
        Log log = longLog(client, "growing");
        Iterator<LogRecord> rest = log.read(Start.OLDEST).iterator();
        log.append("later");

        List<Long> positions = new ArrayList<>();
        rest.forEachRemaining(record -> positions.add(record.position()));
        assertEquals(List.of(LONG_RECORDS, (long) LONG_RECORDS), List.of(positions.size(), positions.getLast()));
    }

    @Test
    void shouldFailIfUnreadRecordsAreTrimmed() {
        Log log = longLog(client, "trimmed");
        Iterator<LogRecord> rest = pastFirstPage(log.read(Start.OLDEST));
        log.trim(LONG_RECORDS);

        assertEquals(
                CairnException.Kind.TRIMMED,
                assertThrows(CairnException.class, () -> rest.forEachRemaining(_ -> {}))
                        .kind());
    }

    @Test
    void shouldLeaveNoSubscriberHoweverAReadEnds() {
        Log log = longLog(client, "left");
        Await.until("earlier reads have ended", () -> {
            System.gc();
            return subscribers() == 0;
        });
        try (Stream<LogRecord> closed = log.read(Start.OLDEST)) {
            Iterator<LogRecord> rest = pastFirstPage(closed);
            assertEquals(1, subscribers());
            rest.next();
        }
        assertEquals(LONG_RECORDS, log.read(Start.OLDEST).toList().size());
        assertEquals(2000, log.read(Start.OLDEST, 2000).toList().size());
        Await.until("the reads have ended", () -> subscribers() == 0);

        assertTrue(log.read(Start.OLDEST).anyMatch(record -> record.position() == 1000));
        Await.until("the unfinished read has ended", () -> {
            System.gc();
            return subscribers() == 0;
        });
    }

    @Test
    void shouldContinueAfterARestartButNotWaitForeverForOne() throws InterruptedException {
        try (CairnCluster own = CairnCluster.builder().peers(1).start();
                CairnClient impatient = CairnClient.builder(own.endpoints())
                        .requestTimeout(Duration.ofSeconds(2))
                        .build()) {
            longLog(own.client(), "l");
            Iterator<LogRecord> continued = pastFirstPage(own.client().log("l").read(Start.OLDEST));
            Iterator<LogRecord> failing = pastFirstPage(impatient.log("l").read(Start.OLDEST));
            String peer = own.leader();
            own.kill(peer);

            assertTrue(assertThrows(CairnException.class, () -> failing.forEachRemaining(_ -> {}))
                    .isTransient());

            own.start(peer);
            for (long position = 1001; position <= LONG_RECORDS; position++) {
                assertEquals(position, continued.next().position());
            }
        }
    }

    @Test
    void shouldGiveEachOfManyConcurrentReadsItsOwnResult() {
        IntStream.range(0, 10).forEach(i -> client.log("small/" + i).append(i < 9 ? "" + i : "x".repeat(100_000)));
        List<Optional<LogRecord>> expected = IntStream.range(0, 11)
                .mapToObj(i -> client.log("small/" + i).last())
                .toList();

        List<CompletableFuture<Optional<LogRecord>>> reads = IntStream.range(0, 2000)
                .mapToObj(i -> client.log("small/" + i % 11).lastAsync())
                .toList();

        for (int i = 0; i < reads.size(); i++) {
            assertEquals(expected.get(i % 11), reads.get(i).join());
        }
    }
}
