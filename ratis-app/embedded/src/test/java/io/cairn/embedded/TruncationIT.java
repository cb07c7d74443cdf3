package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.Snapshots.SnapshotTaken;
import io.cairn.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests snapshots that an operator requests, on Raft logs far shorter than a segment. */
class TruncationIT {
    private CairnCluster cluster;
    private CairnClient client;

    @BeforeEach
    void start() {
        cluster = CairnCluster.builder().peers(3).start();
        client = cluster.client();
        warmUp();
    }

    /**
     * Appends once with a long timeout, because the first append in a cold JVM may be slow. The appends during a
     * truncation must then meet the default timeout.
     */
    private void warmUp() {
        try (CairnClient patient = CairnClient.builder(cluster.endpoints())
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build()) {
            patient.log("warm-up").append("first");
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void truncateAll() {
        for (String endpoint : cluster.endpoints()) {
            SnapshotTaken taken = client.snapshots().create(endpoint, Await.LONG);
            assertEquals("", taken.heldBy());
            assertTrue(taken.raftLogAfter().firstIndex() > taken.raftLogBefore().lastIndex(), taken::toString);
            assertTrue(taken.raftLogAfter().bytes() < 1 << 20, "the size is that of the entries: " + taken);
        }
    }

    @Test
    void shouldTruncateUnderLoadAndRecoverFromWhatIsLeft() throws Exception {
        Log log = client.log("orders");
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<Long> appended = CompletableFuture.supplyAsync(
                () -> {
                    long last = log.append("first");
                    while (!stop.get()) {
                        last = log.append("order");
                    }
                    return last;
                },
                task -> new Thread(task).start());
        for (int round = 0; round < 3; round++) {
            truncateAll();
        }
        stop.set(true);
        long records = Await.result(appended);
        truncateAll();

        for (String name : List.of("n1", "n2", "n3")) {
            cluster.kill(name);
            cluster.start(name);
        }

        assertEquals(records, log.read(Start.OLDEST).count());
        for (String endpoint : cluster.endpoints()) {
            PeerStatus.Startup startup =
                    client.status().peer(endpoint).startup().orElseThrow();
            assertTrue(startup.snapshotIndex() > records && startup.replayedEntries() < 20, startup::toString);
        }
    }
}
