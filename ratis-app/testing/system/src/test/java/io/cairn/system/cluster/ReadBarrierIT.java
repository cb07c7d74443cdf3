package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** No linearizable read misses a write that was acknowledged before it began, whichever peer serves it. */
@Tag("slow")
class ReadBarrierIT {
    /**
     * The leader has a longer election timeout than the other peers. When it resumes after a pause, they have elected a
     * new leader, but it still believes that it leads. Only the read barrier prevents a stale response.
     */
    private static final String LONG_ELECTION_TIMEOUT = "--election-timeout=2500ms";

    private static final String SHORT_ELECTION_TIMEOUT = "--election-timeout=1500ms";

    private static final int READERS = 16;

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Cluster shared;

    @BeforeAll
    static void bootstrap() {
        shared = CLUSTERS.of(3, directory.resolve("usual")).start();
    }

    @Test
    void shouldNeverReadAStaleValueFromALeaderThatWasPaused() {
        Cluster cluster = CLUSTERS.of(3, directory.resolve("patient"), LONG_ELECTION_TIMEOUT)
                .start();
        PeerProcess first = cluster.awaitLeader();
        for (PeerProcess other : cluster.others(first)) {
            other.kill();
            other.start(SHORT_ELECTION_TIMEOUT);
            other.awaitReady();
        }
        PeerProcess old = cluster.awaitLeader();
        old.client().put("k", "old");
        assertEquals("old", old.client().get("k").getValue().toStringUtf8());
        old.pause();
        PeerProcess next = cluster.awaitLeader(cluster.others(old).toArray(PeerProcess[]::new));
        next.client().put("k", "new");

        // Start the readers before the old leader resumes, so that their reads wait in its socket and are handled
        // first.
        Readers readers = Readers.start(READERS, old, "k");
        try (readers) {
            readers.awaitTries(READERS);
            // This put takes a network round trip, which gives the reads time to reach the old leader's socket.
            next.client().put("other", "v");
            old.resume();
            readers.awaitResponses(100);
        }
        assertEquals(List.of("new"), readers.seen(), "what " + old.name() + " returned after it resumed");
        cluster.assertSameState();
    }

    /** ForwardIT covers the same with a few writes. */
    @Test
    void shouldReadEveryAcknowledgedWriteThroughAnyPeer() {
        shared.start().awaitLeader();
        for (int i = 0; i < 300; i++) {
            shared.peers().get(i % 3).client().put("k", "v" + i);
            PeerProcess reader = shared.peers().get((i + 1 + i / 3 % 2) % 3);
            assertEquals("v" + i, reader.client().get("k").getValue().toStringUtf8(), "read through " + reader.name());
        }
    }

    @Test
    void shouldServeReadsOnAnIdleClusterAfterAnElection() {
        PeerProcess leader = shared.start().awaitLeader();
        leader.client().put("k", "v");
        leader.kill();
        PeerProcess[] survivors = shared.others(leader).toArray(PeerProcess[]::new);
        shared.awaitLeader(survivors);
        // The new leader's first entry changes nothing readable, and there are no writes. A read that waited for a
        // write would time out.
        for (PeerProcess peer : survivors) {
            long start = System.nanoTime();
            assertEquals("v", peer.client().get("k").getValue().toStringUtf8());
            System.out.println("ReadBarrierIT: the first read through " + peer.name() + " after the election took "
                    + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
        }
    }
}
