package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.consensus.ratis.ForgedHeartbeat;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A peer whose known commit index is far ahead of what it has applied. Building up real lag is slow, so the test forges
 * a heartbeat from the leader.
 */
class LaggingPeerIT {
    private static final int OK = 200;
    private static final long AHEAD = 2 * ProposalLimits.LAG_MAX;

    @TempDir
    Path directory;

    private List<LocalPeer> peers;

    @BeforeEach
    void start() throws Exception {
        peers = LocalPeer.initialMembers(2, directory);
    }

    @AfterEach
    void stop() {
        peers.forEach(LocalPeer::close);
    }

    /** Reports to a follower that its leader is far ahead. The follower remembers that across leader changes. */
    private LocalPeer leaveBehind() {
        AtomicReference<LocalPeer> received = new AtomicReference<>();
        Await.until("a follower accepts the forged heartbeat", () -> {
            for (LocalPeer peer : peers) {
                if (received.get() == null && hears(peer, peer.status().getApplied() + AHEAD)) {
                    received.set(peer);
                }
            }
            return received.get() != null;
        });
        return received.get();
    }

    private static boolean hears(LocalPeer peer, long commit) throws Exception {
        PeerStatusResponse now = peer.status();
        return now.getRole() == Role.FOLLOWER
                && new ForgedHeartbeat(now.getClusterId(), now.getTerm(), now.getLeaderId(), now.getId(), commit)
                        .heardAt(peer.peerPort());
    }

    private static void awaitAccepted(LocalPeer peer, String key) {
        Await.until(key + " is written", () -> {
            peer.client().put(key, "v");
            return true;
        });
    }

    @Test
    void shouldRejectWritesWhileFarBehind() throws Exception {
        for (LocalPeer peer : peers) {
            awaitAccepted(peer, "a");
            Await.until("it is ready", () -> peer.readyz() == OK);
        }
        LocalPeer behind = leaveBehind();
        Await.until(
                () -> "it knows that it is behind: " + behind.status(),
                Await.LONG,
                () -> behind.status().getReason().endsWith(" entries to apply"));
        assertNotEquals(OK, behind.readyz());
        StatusRuntimeException refused =
                assertThrows(StatusRuntimeException.class, () -> behind.client().put("b", "v"));
        assertEquals("etcdserver: too many requests", refused.getStatus().getDescription());

        LocalPeer other = peers.get(behind == peers.get(0) ? 1 : 0);
        awaitAccepted(other, "c");
        Await.until(
                "it goes on applying",
                () -> behind.client().kv().range(EtcdClient.range("c", true)).getCount() == 1);
        for (LocalPeer peer : peers) {
            assertEquals(List.of(), peer.stops());
        }
    }
}
