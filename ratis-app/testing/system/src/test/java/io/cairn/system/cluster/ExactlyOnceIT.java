package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.common.Codec;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java client increments counters while leaders are killed. It sees no failure, and no increment is lost or
 * duplicated.
 */
class ExactlyOnceIT {
    private static final int WRITERS = 20;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger failedAttempts = new AtomicInteger();
    private final Semaphore allowed = new Semaphore(0);

    @Test
    @Tag("slow") // Covered in the push tier by SessionWritesIT
    void shouldCountExactlyThroughTenKills() throws Exception {
        count(4_000, 10);
        assertTrue(failedAttempts.get() > 0, "no kill hit a write");
    }

    private void count(int increments, int kills) throws Exception {
        // Frequent snapshots make a restarted peer get the sessions from a snapshot.
        Cluster cluster =
                clusters.of(3, directory, "--snapshot-raft-log-bytes=1MiB").start();
        List<CairnClient> clients =
                Stream.generate(() -> client(cluster)).limit(WRITERS).toList();
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            awaitSessions(cluster.peer(1));
            List<CompletableFuture<Void>> writers = IntStream.range(0, WRITERS)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> write(clients.get(i), "count/" + i), threads))
                    .toList();
            int round = increments / kills;
            for (int kill = 0; kill < kills; kill++) {
                cluster.start();
                PeerProcess leader = cluster.awaitLeader();
                allowed.release(round);
                awaitCount(kill * round + round / 4, writers);
                leader.kill();
                awaitCount((kill + 1) * round, writers);
            }
            long sum = clients.get(0).kv().getAll("count/").stream()
                    .mapToLong(kv -> Codec.LONG.decode(kv.value()))
                    .sum();
            System.out.println(
                    "ExactlyOnceIT: " + sum + " after " + kills + " kills and " + failedAttempts + " failed attempts");
            assertEquals(increments, sum);
            Cluster.assertSameState(
                    cluster.peers().stream().filter(PeerProcess::alive).toList());
        } finally {
            threads.shutdownNow();
            clients.forEach(CairnClient::close);
        }
    }

    /** On a busy host a cold peer may be too slow to confirm that it supports sessions. */
    private static void awaitSessions(PeerProcess peer) {
        AtomicBoolean opened = new AtomicBoolean();
        Await.until("a session", () -> {
            try (CairnClient client = CairnClient.builder(List.of(peer.address().clientUrl()))
                    .discoverEndpoints(false)
                    .requestTimeout(Await.LONG)
                    .observer((method, outcome, took) ->
                            opened.compareAndSet(false, method.equals("Session/Open") && outcome.equals("OK")))
                    .build()) {
                client.kv().delete("nothing");
            }
            return opened.get();
        });
    }

    private CairnClient client(Cluster cluster) {
        return CairnClient.builder(cluster.peers().stream()
                        .map(peer -> peer.address().clientUrl())
                        .toList())
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .observer((method, outcome, took) -> {
                    if (method.equals("KV/Txn") && !outcome.equals("OK")) {
                        failedAttempts.incrementAndGet();
                    }
                })
                .build();
    }

    /**
     * Increments the counter with a compare-and-swap. If the cluster executed a retried transaction twice, the second
     * comparison would fail, and the client would increment the counter again.
     */
    private void write(CairnClient client, String key) {
        try {
            while (true) {
                allowed.acquire();
                client.kv().typed(Codec.LONG).update(key, 0L, count -> count + 1);
                done.incrementAndGet();
            }
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitCount(int count, List<CompletableFuture<Void>> writers) {
        Await.until(count + " increments", () -> {
            writers.forEach(writer -> writer.getNow(null));
            return done.get() >= count;
        });
    }
}
