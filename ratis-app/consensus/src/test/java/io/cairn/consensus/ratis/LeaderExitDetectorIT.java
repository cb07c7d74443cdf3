package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.workaround.LeaderExitDetector;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower with a real Raft log. A connection from the test acts as its leader. */
class LeaderExitDetectorIT {
    private static final long CLUSTER = 9;
    private static final long FOLLOWER = 1;
    private static final long LEADER = 2;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final int port = Ports.free();

    @Test
    void shouldCampaignEarlyWhenTheLeadersPortIsClosed() throws Exception {
        Configuration both = new Configuration(
                List.of(
                        new Participant(FOLLOWER, "127.0.0.1:" + port, true),
                        new Participant(LEADER, "127.0.0.1:" + Ports.free(), true)),
                List.of());
        Delivered delivered = new Delivered();
        RatisServer server = delivered.raft(
                new RatisServer.Options(directory, FOLLOWER, "127.0.0.1", port, ELECTION_TIMEOUT), CLUSTER, both);
        try (server) {
            server.start(CLUSTER);
            server.acceptRaftCalls();
            leadAndDisconnect();
            Await.until(
                    "it drops its leader", ELECTION_TIMEOUT, () -> server.raft().leader() == 0);
        }
    }

    /** Sends one heartbeat and disconnects, like a leader whose process is killed. */
    private void leadAndDisconnect() throws Exception {
        assertTrue(new ForgedHeartbeat(CLUSTER, 1, LEADER, FOLLOWER, 0).heardAt(port));
    }

    private static final RaftPeerId PEER = RaftIds.peerId(LEADER);

    /** Probes a leader whose port rejects or accepts connections in the given order. */
    private List<RaftPeerId> probed(Iterator<Boolean> refusals) throws InterruptedException {
        List<RaftPeerId> died = new ArrayList<>();
        LeaderExitDetector.Followed followed = new LeaderExitDetector.Followed() {
            @Override
            public String addressOf(RaftPeerId peer) {
                return "unused:1";
            }

            @Override
            public void died(RaftPeerId leader) {
                died.add(leader);
            }
        };
        new LeaderExitDetector(followed, Duration.ofSeconds(1), address -> refusals.next()).probe(PEER, "unused:1");
        return died;
    }

    /** A firewall can briefly reject connections while it loads its rules. */
    @Test
    void shouldIgnoreASingleRefusedConnection() throws InterruptedException {
        assertEquals(List.of(), probed(List.of(true, false).iterator()));
    }

    @Test
    void shouldReportALeaderThatRejectsTwice() throws InterruptedException {
        assertEquals(List.of(PEER), probed(List.of(false, true, true).iterator()));
    }

    /** A connection may also close because of a network failure, or because the leader opened a new one. */
    @Test
    void shouldDistinguishAnOpenPortFromAClosedOne() throws Exception {
        String address;
        try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + open.getLocalPort();
            assertFalse(LeaderExitDetector.refusesConnections(address));
        }
        assertTrue(LeaderExitDetector.refusesConnections(address));
        assertFalse(LeaderExitDetector.refusesConnections("shop_etcd.invalid:2380"));
    }
}
