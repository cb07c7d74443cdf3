package io.cairn.log.ratis.rpc;

import io.cairn.log.ratis.repair.VoterRole;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Keeps a voter that is being removed from getting the longest log. Ratis does not let it campaign during joint
 * consensus, and it would refuse its vote to everyone else, so a majority could not elect a leader. It is therefore sent
 * only what a majority of the new voters has. Indices are in Ratis' numbering. Thread-safe.
 *
 * @param matchIndex of a follower of this leader
 */
record LeavingVoters(ToLongFunction<RaftPeerId> matchIndex) {
    /** The index after the last entry that the follower may be sent. */
    long end(Division leader, RaftPeerId follower) {
        long end = leader.getRaftLog().getNextIndex();
        RaftConfiguration configuration = leader.getRaftConf();
        boolean wasVoter = configuration.getPreviousPeers(RaftPeerRole.FOLLOWER).stream()
                .anyMatch(voter -> voter.getId().equals(follower));
        if (!wasVoter || VoterRole.isVoter(leader, follower)) {
            return end;
        }
        long[] ends = configuration.getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .map(RaftPeer::getId)
                .mapToLong(voter -> voter.equals(leader.getId()) ? end : matchIndex.applyAsLong(voter) + 1)
                .sorted()
                .toArray();
        return Math.min(end, ends[(ends.length - 1) / 2]);
    }
}
