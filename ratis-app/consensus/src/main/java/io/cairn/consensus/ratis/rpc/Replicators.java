package io.cairn.consensus.ratis.rpc;

import io.cairn.common.Majority;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.raft.HeartbeatPermit;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.workaround.AppendSuspension;
import io.cairn.store.batch.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** The {@link Replicator}s of this peer while it leads, and what they share. Thread-safe. */
public final class Replicators {
    private final AppendSuspension pause;
    private final CatchUpCosts costs;
    private final Duration electionTimeout;
    private final Clock clock;
    private final EarlyCommit earlyCommit = new EarlyCommit();
    private volatile @Nullable HeartbeatPermit permit;
    private final AtomicLong unreadable = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
    private final Map<Long, Replicator> byFollower = new ConcurrentHashMap<>();

    public Replicators(AppendSuspension pause, CatchUpCosts costs, Duration electionTimeout, Clock clock) {
        this.electionTimeout = electionTimeout;
        this.pause = pause;
        this.costs = costs;
        this.clock = clock;
    }

    /** Replaces the follower's previous replicator, if any. */
    public Replicator add(Division division, LeaderState leader, FollowerInfo follower, FollowerLink link) {
        Replicator.Shared shared = new Replicator.Shared(
                pause,
                earlyCommit,
                new LeavingVoters(this::matchIndex),
                new Hedging(this::matchIndex),
                unreadable,
                this::isPermitted,
                new CatchUpChoice(costs, () -> hasQuorumWithout(follower.getId(), division), clock),
                electionTimeout,
                clock);
        Replicator replicator = new Replicator(division, leader, follower, link, shared);
        byFollower.put(RaftIds.id(follower.getId()), replicator);
        return replicator;
    }

    private boolean hasQuorumWithout(RaftPeerId follower, Division leader) {
        Collection<RaftPeer> voters = leader.getRaftConf().getCurrentPeers();
        long inSync = voters.stream()
                .map(RaftPeer::getId)
                .filter(id -> id.equals(leader.getId())
                        || (!id.equals(follower) && state(RaftIds.id(id)).isInSync()))
                .count();
        return Majority.isReached(inSync, voters.size());
    }

    /** Returns a follower's match index in Ratis' numbering, or -1 if there is none. */
    public long matchIndex(RaftPeerId follower) {
        Replicator replicator = byFollower.get(RaftIds.id(follower));
        return replicator == null
                ? RaftLog.INVALID_LOG_INDEX
                : replicator.getFollower().getMatchIndex();
    }

    /** See {@link io.cairn.consensus.raft.MemberChanges#permitHeartbeats}. */
    public void permit(HeartbeatPermit next) {
        permit = next;
    }

    private boolean isPermitted(long term) {
        HeartbeatPermit current = permit;
        return current == null || current.covers(term, clock.nanoTime());
    }

    void clear() {
        byFollower.clear();
    }

    /** Notifies the followers whose clients may be waiting for an entry as soon as it is committed. */
    public void appended(Entry entry, long index) {
        byFollower.values().forEach(replicator -> replicator.appended(entry, index - 1));
    }

    /** Notifies a follower as soon as the index is committed, because a read on that follower waits for it. */
    public void expedite(long follower, long index, List<String> subscribedPrefixes) {
        Replicator replicator = byFollower.get(follower);
        if (replicator != null) {
            replicator.expediteRead(index - 1, subscribedPrefixes);
        }
    }

    /** See {@link io.cairn.consensus.raft.MemberChanges#replication}. */
    public ReplicationState state(long follower) {
        Replicator replicator = byFollower.get(follower);
        return replicator == null ? ReplicationState.UNKNOWN : replicator.state();
    }

    /**
     * Returns the index of the last entry that could not be read from the Raft log, even if it has been purged since,
     * or 0 if there is none.
     */
    public long unreadableIndex() {
        return unreadable.get() + 1;
    }

    /** See {@link io.cairn.consensus.raft.MemberChanges#silentMillis}. */
    public long silentMillis(long follower) {
        Replicator replicator = byFollower.get(follower);
        return replicator == null ? Long.MAX_VALUE : replicator.silentMillis();
    }

    /** See {@link io.cairn.consensus.raft.RaftState#earlyCommit}. */
    public long earlyCommit(long term) {
        return earlyCommit.index(term) + 1;
    }

    /** See {@link io.cairn.consensus.raft.LeaderRaftLog#roundTripNanos}. */
    public long roundTripNanos(long peer, Configuration configuration) {
        long majority = roundTripToMajority(configuration);
        Replicator replicator = byFollower.get(peer);
        if (replicator == null) {
            return majority;
        }
        return Math.max(0, replicator.roundTripNanos()) + (replicator.commitsEarly() ? 0 : majority);
    }

    private long roundTripToMajority(Configuration configuration) {
        long[] others = new long[configuration.current().size()];
        int voters = 0;
        int responding = 0;
        for (Participant member : configuration.current()) {
            voters += member.voter() ? 1 : 0;
            long nanos = member.voter() ? roundTripNanos(member.id()) : Replicator.UNKNOWN;
            if (nanos != Replicator.UNKNOWN) {
                others[responding++] = nanos;
            }
        }
        Arrays.sort(others, 0, responding);
        // The leader is part of the majority.
        int needed = Math.min(responding, Majority.of(voters) - 1);
        return needed == 0 ? 0 : others[needed - 1];
    }

    private long roundTripNanos(long follower) {
        Replicator replicator = byFollower.get(follower);
        return replicator == null ? Replicator.UNKNOWN : replicator.roundTripNanos();
    }
}
