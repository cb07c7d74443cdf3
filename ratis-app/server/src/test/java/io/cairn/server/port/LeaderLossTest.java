package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.rpc.FakePeer;
import org.junit.jupiter.api.Test;

class LeaderLossTest {
    private final FakePeer peer = new FakePeer();
    private final LeaderLoss loss = new LeaderLoss(peer, new OpenStreams());

    @Test
    void shouldTolerateAnElection() {
        check(2, 0);
        assertFalse(loss.isLost());
        check(1, FakePeer.MEMBER);
        check(2, 0);
        assertFalse(loss.isLost());
    }

    @Test
    void shouldAdmitStreamsAsSoonAsALeaderIsBack() {
        check(3, 0);
        assertTrue(loss.isLost());
        peer.leader = FakePeer.MEMBER;
        assertFalse(loss.isLost());
    }

    private void check(int times, long leader) {
        peer.leader = leader;
        for (int i = 0; i < times; i++) {
            loss.check();
        }
    }
}
