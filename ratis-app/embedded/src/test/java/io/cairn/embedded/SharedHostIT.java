package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Embedded peers share their JVM and host with each other and with the application. */
@Tag("slow")
class SharedHostIT {
    /**
     * JVM-wide daemon threads that outlive the code that started them. These are the JDK's threads for futures and the
     * Ratis timers. A leadership transfer starts such a timer if the leader happens to close first.
     */
    private static final Pattern SHARED_THREADS =
            Pattern.compile("CompletableFutureDelayScheduler|ForkJoinPool\\.commonPool-.*|timer\\d");

    /** The test uses several clusters, because the work in progress when a peer closes varies. */
    private static final int CLUSTERS = 3;

    /**
     * Resembles several etcd members on one host that configure only client and peer addresses. An embedded peer has no
     * default metrics port.
     */
    @Test
    void shouldServeMetricsElsewhereWhenTheUsualPortIsTaken(@TempDir Path directory) throws Exception {
        try (ServerSocket taken = new ServerSocket();
                LoopbackPorts ports = new LoopbackPorts()) {
            try {
                taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 2381));
            } catch (BindException somebodyElseHasIt) {
                assertFalse(taken.isBound());
            }
            Map<String, String> free = ports.addresses(List.of("alone")).get("alone");
            String[] flags = {
                "--data-dir=" + directory,
                "--listen-client-urls=" + free.get(LoopbackPorts.CLIENT),
                "--listen-peer-urls=" + free.get(LoopbackPorts.PEER)
            };
            try (Peer peer = Peer.start(PeerConfigReader.read(flags, Map.of(), warning -> {}), (what, cause) -> {})) {
                Await.until("it is ready", () -> peer.info().status().getReady());
            }
        }
    }

    /** Requests ports like a cluster in another JVM, which cannot see this JVM's allocations. */
    @Test
    void shouldKeepThePortOfAStoppedPeerFromOtherClusters() {
        try (CairnCluster cluster = CairnCluster.start(1);
                LoopbackPorts other = new LoopbackPorts()) {
            int port = URI.create("http://" + cluster.endpoints().get(0)).getPort();
            cluster.stop("n1");
            assertFalse(other.reserve(port));
        }
    }

    /** Restarted followers first connect to each other during the election, after the leader's shutdown cleanup. */
    @Test
    void shouldKeepTheAddressesOfOtherPeersWhenOneStops() throws InterruptedException {
        try (CairnCluster cluster = CairnCluster.start(3)) {
            String leader = cluster.leader();
            for (String name : List.of("n1", "n2", "n3")) {
                if (!name.equals(leader)) {
                    cluster.stop(name);
                    cluster.start(name);
                }
            }
            cluster.kill(leader);
            assertNotEquals(leader, cluster.leader());
        }
    }

    @Test
    void shouldNotRunOutOfPorts() {
        for (int cluster = 0; cluster < 2_000; cluster++) {
            try (LoopbackPorts ports = new LoopbackPorts()) {
                assertEquals(3, ports.addresses(List.of("n1", "n2", "n3")).size());
            }
        }
    }

    @Test
    void shouldLeaveTheApplicationAsItWas() throws Exception {
        UncaughtExceptionHandler own = (thread, failure) -> {};
        Thread.setDefaultUncaughtExceptionHandler(own);
        try {
            CairnCluster.start(1).close();
            Set<Thread> before = threads();
            for (int i = 0; i < CLUSTERS; i++) {
                CairnCluster.start(3).close();
            }
            assertEquals(own, Thread.getDefaultUncaughtExceptionHandler());
            Await.passes(() -> assertEquals(
                    List.of(),
                    threads().stream()
                            .filter(thread -> !before.contains(thread))
                            .map(Thread::getName)
                            .filter(SHARED_THREADS.asMatchPredicate().negate())
                            .toList()));
            assertFalse(Thread.currentThread().isInterrupted());
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(null);
        }
    }

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .collect(Collectors.toSet());
    }
}
