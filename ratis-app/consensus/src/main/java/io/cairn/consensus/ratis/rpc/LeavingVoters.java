package io.cairn.consensus.ratis.rpc;

import io.cairn.common.Majority;
import io.cairn.consensus.ratis.workaround.VoterRole;
import java.util.Collection;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Keeps a voter that is being removed from getting the longest log. Ratis does not let that voter campaign during joint
 * consensus. With the longest log, it would also deny its vote to every other candidate, which could prevent an
 * election. The voter is therefore sent only the entries that a majority of the new voters has. Indexes are in Ratis'
 * numbering. Thread-safe.
 *
 * @param matchIndex the match index of a follower of this leader
 */
record LeavingVoters(ToLongFunction<RaftPeerId> matchIndex) {
    /**
     * Returns the index after the last entry that the follower may be sent.
     *
     * @param end the index after the leader's last entry
     */
    long end(RaftConfiguration configuration, RaftPeerId leader, long end, RaftPeerId follower) {
        Collection<RaftPeer> previous = configuration.getPreviousPeers(RaftPeerRole.FOLLOWER);
        boolean wasVoter = !previous.isEmpty()
                && previous.stream().anyMatch(voter -> voter.getId().equals(follower));
        if (!wasVoter || VoterRole.isVoter(configuration, follower)) {
            return end;
        }
        long[] ends = configuration.getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .map(RaftPeer::getId)
                .mapToLong(voter -> voter.equals(leader) ? end : matchIndex.applyAsLong(voter) + 1)
                .sorted()
                .toArray();
        return Math.min(end, ends[ends.length - Majority.of(ends.length)]);
    }

    /**
     * Returns whether a request must wait, because {@link #end} may have been computed for the wrong voters. Ratis
     * appends a configuration to the leader's log just before it activates that configuration.
     */
    static boolean hasLaterConfiguration(AppendEntriesRequestProto request, RaftConfiguration active) {
        for (LogEntryProto entry : request.getEntriesList()) {
            if (entry.hasConfigurationEntry() && entry.getIndex() > active.getLogEntryIndex()) {
                return true;
            }
        }
        return false;
    }
}
