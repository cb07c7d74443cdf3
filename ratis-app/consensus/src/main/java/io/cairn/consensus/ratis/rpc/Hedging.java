package io.cairn.consensus.ratis.rpc;

import io.cairn.common.Majority;
import java.time.Duration;
import java.util.Collection;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Spares a follower that the majority does not need from a message and an fsync for each small entry. Once others have
 * acknowledged its entries first, it gets the next ones together, after a short delay. If another follower stalls
 * meanwhile, a write waits for that delay, and this follower takes the other's place. The idea is that of hedged
 * requests (Dean and Barroso, The Tail at Scale). Indices are in Ratis' numbering. Thread-safe.
 *
 * @param matchIndex the match index of a follower of this leader
 */
record Hedging(ToLongFunction<RaftPeerId> matchIndex) {
    /** Several fsyncs of an SSD. Writes that are further apart go to all followers at once. */
    static final Duration DELAY = Duration.ofMillis(5);

    /** From this size on, the fixed cost of a request no longer matters, and a delay would only limit throughput. */
    private static final int REQUEST_BYTES_MAX = 32 << 10;

    /** Whether to delay the request that follows this one, which the follower has just acknowledged. */
    boolean delaysAfter(AppendEntriesRequestProto request, Division leader, RaftPeerId follower) {
        int count = request.getEntriesCount();
        return count > 0
                && request.getSerializedSize() < REQUEST_BYTES_MAX
                && hasMajorityWithout(
                        follower, leader, request.getEntries(count - 1).getIndex());
    }

    private boolean hasMajorityWithout(RaftPeerId follower, Division leader, long index) {
        Collection<RaftPeer> voters = leader.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER);
        int acknowledged = 0;
        for (RaftPeer voter : voters) {
            RaftPeerId id = voter.getId();
            if (id.equals(leader.getMemberId().getPeerId())
                    || !id.equals(follower) && matchIndex.applyAsLong(id) >= index) {
                acknowledged++;
            }
        }
        return Majority.isReached(acknowledged, voters.size());
    }
}
