package io.cairn.consensus.ratis.rpc;

import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Lets a distant follower commit entries without waiting for the leader to do so, which saves its clients a round trip.
 * With up to three voters, the leader and one follower are a majority. An entry of this term that the leader has on
 * disk is therefore committed as soon as the follower has it on disk too, and the leader may send that commit index in
 * advance.
 *
 * <p>The follower may then acknowledge a write that the leader does not know to be committed, so read indexes must
 * include {@link #index}. Indexes are in Ratis' numbering. Thread-safe.
 */
final class EarlyCommit {
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;
    private static final int VOTERS_MAX = 3;

    private final AtomicReference<TermIndex> highest = new AtomicReference<>(TermIndex.valueOf(0, NONE));

    /** Returns the highest index offered in this term, or -1 if there is none. */
    long index(long term) {
        TermIndex offered = Objects.requireNonNull(highest.get());
        return offered.getTerm() == term ? offered.getIndex() : NONE;
    }

    /**
     * Returns the index up to which the follower may commit the entries that it has on disk, or -1 if it may not commit
     * beyond the leader's commit index.
     */
    long offer(Division leader, long term, RaftPeerId follower) throws IOException {
        RaftLog raftLog = leader.getRaftLog();
        long durable = raftLog.getFlushIndex();
        LogEntryProto entry = durable > raftLog.getLastCommittedIndex() ? raftLog.get(durable) : null;
        // Never offer a configuration entry, because Ratis may not have activated it yet. Ratis does so before it
        // appends the next entry, so isMajority() sees every configuration that precedes an entry with commands.
        if (entry == null
                || entry.getTerm() != term
                || !entry.hasStateMachineLogEntry()
                || !isMajority(leader, follower)) {
            return NONE;
        }
        highest.accumulateAndGet(TermIndex.valueOf(entry), BinaryOperator.maxBy(Comparator.naturalOrder()));
        return durable;
    }

    /**
     * Returns whether the leader and the follower together are a majority. Returns false during a membership change,
     * when an uncommitted entry may need the majority of another configuration.
     */
    static boolean isMajority(Division leader, RaftPeerId follower) {
        RaftConfiguration configuration = leader.getRaftConf();
        return configuration.getLogEntryIndex() <= leader.getRaftLog().getLastCommittedIndex()
                && configuration.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty()
                && configuration.getCurrentPeers(RaftPeerRole.FOLLOWER).size() <= VOTERS_MAX
                && configuration.getPeer(leader.getMemberId().getPeerId(), RaftPeerRole.FOLLOWER) != null
                && configuration.getPeer(follower, RaftPeerRole.FOLLOWER) != null;
    }
}
