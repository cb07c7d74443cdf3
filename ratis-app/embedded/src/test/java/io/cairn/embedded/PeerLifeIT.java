package io.cairn.embedded;

import static io.cairn.embedded.SubmitAndQueryIT.assertFails;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import io.cairn.embedded.examples.Counter;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lifecycle of a peer as the embedding application sees it, from startup until after shutdown. */
@Tag("slow")
class PeerLifeIT {
    private static final Bytes ONE = Bytes.utf8("1");

    @TempDir
    Path directory;

    private CairnPeer.Builder alone(String name) {
        return CairnPeer.builder(name, directory.resolve(name))
                .setting("election-timeout", "200ms")
                .stateMachine(new Counter());
    }

    @Test
    void shouldAnswerEveryCallAfterClose() throws Exception {
        BlockingQueue<Boolean> leads = new LinkedBlockingQueue<>();
        CairnPeer peer = alone("n1")
                .onLeadership(now -> {
                    leads.add(now);
                    throw new IllegalStateException("only pretended");
                })
                .start();
        try (peer) {
            assertEquals(true, next(leads));
            assertEquals(ONE, Await.result(peer.submit(ONE)));
            assertTrue(peer.isLeader());
            assertTrue(peer.metrics()
                            .timer("cairn.n1.etcd_disk_wal_fsync_duration")
                            .getCount()
                    > 0);
            Thread.currentThread().interrupt();
        }
        assertTrue(Thread.interrupted());

        assertEquals(List.of(false), List.copyOf(leads));
        assertFalse(peer.isLeader());
        assertFalse(peer.isReady());
        assertEquals(List.of(), peer.endpoints());
        assertEquals(Optional.empty(), peer.stopReason());
        assertEquals(Set.of(), peer.metrics().getNames());
        assertEquals(
                "n1 is closed",
                assertThrows(IllegalStateException.class, () -> peer.awaitReady(Duration.ofSeconds(1)))
                        .getMessage());
        assertFails(Kind.UNAVAILABLE, peer.submit(ONE));
        assertFails(Kind.UNAVAILABLE, peer.query(ONE));
        assertFails(Kind.UNAVAILABLE, peer.querySerializable(ONE));
        peer.close();
    }

    @Test
    void shouldNotifyALeaderThatItIsCutOff() throws Exception {
        BlockingQueue<Boolean> leads = new LinkedBlockingQueue<>();
        withTwoPeers(leads, (first, second) -> {
            first.faults().refuse(sender -> true);
            second.faults().refuse(sender -> true);

            assertEquals(false, assertDoesNotThrow(() -> next(leads)));
        });
    }

    @Test
    void shouldRejectAMemberOfALargerClusterWithoutAPeerPort() throws Exception {
        withTwoPeers(new LinkedBlockingQueue<>(), (first, second) -> {});

        String refusal =
                assertThrows(IllegalStateException.class, alone("n2")::start).getMessage();

        assertTrue(refusal.endsWith("set listen-peer-urls"), refusal);
    }

    /** Bootstraps a cluster of two peers, runs the step once it has a leader, and halts both peers. */
    private void withTwoPeers(BlockingQueue<Boolean> leads, BiConsumer<CairnPeer, CairnPeer> step) throws Exception {
        try (LoopbackPorts ports = new LoopbackPorts()) {
            var addresses = ports.addresses(List.of("n1", "n2"));
            Function<String, String> url = name -> addresses.get(name).get(LoopbackPorts.PEER);
            Function<String, CairnPeer> start = name -> alone(name)
                    .setting(LoopbackPorts.PEER, url.apply(name))
                    .setting("initial-cluster", "n1=" + url.apply("n1") + ",n2=" + url.apply("n2"))
                    .onLeadership(leads::add)
                    .start();
            try (CairnPeer first = start.apply("n1");
                    CairnPeer second = start.apply("n2")) {
                assertEquals(true, next(leads));
                assertEquals(ONE, Await.result(second.submit(ONE)));
                step.accept(first, second);
                first.halt();
                second.halt();
            }
        }
    }

    private static Boolean next(BlockingQueue<Boolean> events) throws InterruptedException {
        return events.poll(Await.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldRejectToStartAPeerOfAClosedCluster() {
        CairnCluster cluster =
                CairnCluster.builder().setting("election-timeout", "200ms").start();
        cluster.close();
        cluster.close();

        assertThrows(IllegalStateException.class, () -> cluster.start("n1"));
        assertEquals(
                "the cluster is closed",
                assertThrows(IllegalStateException.class, cluster::leader).getMessage());
    }
}
