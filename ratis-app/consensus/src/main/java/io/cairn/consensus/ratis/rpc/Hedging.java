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
 * Saves a message and an fsync per small entry on a follower that the majority does not need. If a majority
 * acknowledges entries before this follower does, the leader waits briefly and then sends this follower the next
 * entries in one request. If another follower stalls in the meantime, a write waits for that delay, and this follower
 * then replaces the stalled one in the majority. The idea comes from hedged requests (Dean and Barroso, The Tail at
 * Scale). Indexes are in Ratis' numbering. Thread-safe.
 *
 * @param matchIndex the match index of a follower of this leader
 */
record Hedging(ToLongFunction<RaftPeerId> matchIndex) {
    /**
     * The delay, which is the time of several fsyncs on an SSD. Writes that are further apart are sent to all followers
     * immediately.
     */
    static final Duration DELAY = Duration.ofMillis(5);

    /**
     * The request size from which the next request is not delayed. At this size, the fixed cost of a request no longer
     * matters, and a delay would only limit throughput.
     */
    private static final int REQUEST_BYTES_MAX = 32 << 10;

    /** Returns whether to delay the request that follows this one, which the follower has just acknowledged. */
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
