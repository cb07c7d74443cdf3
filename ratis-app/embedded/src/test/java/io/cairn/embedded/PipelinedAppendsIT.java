package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.codahale.metrics.Counter;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a writer with several requests in flight keeps its order and exactly-once delivery. */
class PipelinedAppendsIT {
    private static final int RECORD_BYTES = 16 << 10;

    /** Enough records for four full requests, and for another one that waits. */
    private static final int WINDOW = 320;

    /** A state machine command blocks the apply thread of each peer until this future completes. */
    private volatile CompletableFuture<Bytes> released = CompletableFuture.completedFuture(Bytes.EMPTY);

    private final Random random = new Random(0);
    private final List<CompletableFuture<Long>> appends = new ArrayList<>();

    @Test
    void shouldAppendOnceAndInOrderWhenResponsesAreLostAndTheLeaderIsKilled() throws Exception {
        try (CairnCluster cluster = CairnCluster.builder()
                        .peers(3)
                        .stateMachine((command, keys) -> released.join())
                        .start();
                LossyProxy proxy = new LossyProxy(
                        cluster.peer(cluster.leader()).endpoints().get(0));
                CairnClient lossy = FaultsIT.patient(List.of(proxy.endpoint())).build();
                CairnClient client = FaultsIT.patient(cluster.endpoints()).build()) {
            cluster.submit(Bytes.EMPTY).get();
            withFullPipeline(cluster, lossy.log("log"), peer -> {
                proxy.loseResponses();
                released.complete(Bytes.EMPTY);
                Await.until("the requests are applied", () -> appendsInFlight(peer) == 0);
                proxy.disconnect();
            });
            withFullPipeline(cluster, client.log("log"), peer -> {
                String leader = cluster.leader();
                cluster.pause(leader);
                released.complete(Bytes.EMPTY);
                cluster.kill(leader);
            });

            assertEquals(Map.of(), verify(client.log("log")));
        }
    }

    @Test
    void shouldFailOnlyTheAppendsThatWouldFailAlone() {
        try (CairnCluster cluster = CairnCluster.start(1);
                CairnClient client = FaultsIT.patient(cluster.endpoints()).build()) {
            Log log = client.log("log");
            for (int round = 0; round < 3; round++) {
                append(log, WINDOW);
                appends.add(log.async().appendAt(1, List.of(record(RECORD_BYTES))));
                append(log, WINDOW);
                appends.add(log.async().append(record(2 << 20)));
            }
            append(log, WINDOW);

            assertEquals(Map.of(Kind.WRONG_POSITION, 3, Kind.TOO_LARGE, 3), verify(log));
        }
    }

    @Test
    void shouldReportExactlyTheAppendsThatExceedTheQuota() {
        try (CairnCluster cluster = CairnCluster.builder()
                        .setting("quota-backend-bytes", "16MiB")
                        .start();
                CairnClient client = FaultsIT.patient(cluster.endpoints()).build()) {
            Log log = client.log("log");
            Await.until("the quota is exhausted", () -> {
                append(log, WINDOW);
                return appends.stream().anyMatch(CompletableFuture::isCompletedExceptionally);
            });

            assertEquals(Set.of(Kind.NO_SPACE), verify(log).keySet());
        }
    }

    /** Injects a fault at the peer that runs four of the writer's requests. The fault must release the apply threads. */
    private void withFullPipeline(CairnCluster cluster, Log log, Fault fault) throws Exception {
        try {
            fault.inject(
                    Await.value("four requests are in flight", () -> fillPipeline(cluster, log), Optional::isPresent)
                            .orElseThrow());
        } finally {
            released.complete(Bytes.EMPTY);
        }
        append(log, WINDOW);
        appends.forEach(CompletableFuture::join);
    }

    /** One attempt can fail, because a client does not pipeline while it opens a stream or switches to the leader. */
    private Optional<CairnPeer> fillPipeline(CairnCluster cluster, Log log) {
        released.complete(Bytes.EMPTY);
        append(log, 2 * WINDOW);
        released = new CompletableFuture<>();
        cluster.submit(Bytes.EMPTY);
        IntStream.range(0, WINDOW).forEach(i -> appends.add(log.async().append(record(RECORD_BYTES))));
        try {
            Await.until(
                    "the pipeline fills",
                    Duration.ofSeconds(1),
                    () -> peerWithFullPipeline(cluster).isPresent());
        } catch (Await.Overdue notPipelined) {
            return Optional.empty();
        }
        return peerWithFullPipeline(cluster);
    }

    private static Optional<CairnPeer> peerWithFullPipeline(CairnCluster cluster) {
        return cluster.running().stream()
                .map(cluster::peer)
                .filter(peer -> appendsInFlight(peer) == 4)
                .findAny();
    }

    private static long appendsInFlight(CairnPeer peer) {
        return appendCalls(peer, "grpc_server_started") - appendCalls(peer, "grpc_server_handled");
    }

    private static long appendCalls(CairnPeer peer, String counter) {
        return peer
                .metrics()
                .getCounters((name, metric) -> name.contains(counter) && name.matches(".*\\bAppend\\b.*"))
                .values()
                .stream()
                .mapToLong(Counter::getCount)
                .sum();
    }

    private void append(Log log, int records) {
        for (int i = 0; i < records; i++) {
            if (appends.size() >= WINDOW) {
                appends.get(appends.size() - WINDOW)
                        .exceptionally(failure -> 0L)
                        .join();
            }
            appends.add(log.async().append(record(RECORD_BYTES)));
        }
    }

    /** Returns an incompressible record that begins with its index in {@link #appends}. */
    private Bytes record(int bytes) {
        byte[] record = new byte[bytes];
        random.nextBytes(record);
        return Bytes.unsafeWrap(ByteBuffer.wrap(record).putInt(appends.size()).array());
    }

    /** Checks that the log has exactly the successful appends, in call order, and counts the failed ones by kind. */
    private Map<Kind, Integer> verify(Log log) {
        Map<Kind, Integer> failures = new EnumMap<>(Kind.class);
        List<Integer> expected = new ArrayList<>();
        for (int i = 0; i < appends.size(); i++) {
            try {
                assertEquals(expected.size() + 1, appends.get(i).join());
                expected.add(i);
            } catch (CompletionException e) {
                CairnException failure = assertInstanceOf(CairnException.class, e.getCause());
                assertEquals(Applied.NO, failure.applied(), failure::toString);
                failures.merge(failure.kind(), 1, Integer::sum);
            }
        }
        assertEquals(
                expected,
                log.read(Start.OLDEST)
                        .map(record ->
                                ByteBuffer.wrap(record.value().toByteArray()).getInt())
                        .toList());
        return failures;
    }

    private interface Fault {
        void inject(CairnPeer peer) throws Exception;
    }
}
