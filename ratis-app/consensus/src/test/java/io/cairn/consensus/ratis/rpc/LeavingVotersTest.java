package io.cairn.consensus.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.junit.jupiter.api.Test;

/** Peer 1 leads, and its log ends before index 20. */
class LeavingVotersTest {
    private static final long END = 20;

    private final Map<Long, Long> matches = Map.of(2L, 9L, 3L, 4L, 4L, 14L, 5L, 2L);
    private final LeavingVoters leaving = new LeavingVoters(follower -> matches.get(RaftIds.id(follower)));

    private long end(long follower, List<RaftPeer> current, List<RaftPeer> previous) {
        RaftConfiguration joint = ServerImplUtils.newRaftConfiguration(current, List.of(), 7, previous, List.of());
        return leaving.end(joint, RaftIds.peerId(1), END, RaftIds.peerId(follower));
    }

    private static List<RaftPeer> voters(long... ids) {
        return LongStream.of(ids)
                .mapToObj(id -> RaftIds.peer(new Participant(id, "127.0.0.1:1", true)))
                .toList();
    }

    @Test
    void shouldSendALeavingVoterOnlyWhatAMajorityOfTheNewOnesHas() {
        assertEquals(15, end(3, voters(1, 2, 4), voters(1, 2, 3)));
        assertEquals(10, end(3, voters(1, 2, 4, 5), voters(1, 2, 3, 4, 5)));
        assertEquals(END, end(3, voters(1), voters(1, 3)));
    }

    @Test
    void shouldHoldNobodyElseBack() {
        assertEquals(END, end(2, voters(1, 2, 4), voters(1, 2, 3)));
        assertEquals(END, end(4, voters(1, 2, 4), voters(1, 2, 3)));
        assertEquals(END, end(5, voters(1, 2, 4), voters(1, 2, 3)), "a learner");
    }
}
