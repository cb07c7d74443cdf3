package io.cairn.consensus.ratis;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.repair.EntryPause;
import io.cairn.consensus.ratis.repair.QuorumWatchdog;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.jspecify.annotations.Nullable;

/** The leader's view of its followers. Gives up leadership when its {@link QuorumWatchdog} says so. */
record FollowerMonitor(Division division, EntryPause pause, Transfer transfer) implements QuorumWatchdog.Leadership {

    /** Gives up leadership. */
    interface Transfer {
        /** @param successor the next leader's id; null for any peer */
        CompletableFuture<?> to(@Nullable Long successor);
    }

    @Override
    public void stepDown() {
        transfer.to(null);
    }

    @Override
    public void handOver() {
        transfer.to(mostRecentVoter()).whenComplete((done, failure) -> {
            if (failure != null) {
                stepDown();
            }
        });
    }

    @Override
    public List<List<ServerRpcProto>> voters() {
        if (!division.getInfo().isLeader()) {
            return List.of();
        }
        List<ServerRpcProto> followers = followers();
        RaftConfiguration conf = division.getRaftConf();
        List<ServerRpcProto> current = only(conf.getCurrentPeers(RaftPeerRole.FOLLOWER), followers);
        Collection<RaftPeer> before = conf.getPreviousPeers(RaftPeerRole.FOLLOWER);
        return before.isEmpty() ? List.of(current) : List.of(current, only(before, followers));
    }

    /**
     * Returns the voter that responded most recently, or null. Skips paused followers, which could not catch up and so
     * would not take over.
     */
    private @Nullable Long mostRecentVoter() {
        return voters().stream()
                .flatMap(List::stream)
                .filter(voter -> !pause.isPaused(id(voter)))
                .min(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(FollowerMonitor::id)
                .orElse(null);
    }

    private static long id(ServerRpcProto voter) {
        return RaftIds.id(RaftPeerId.valueOf(voter.getId().getId()));
    }

    @Override
    public long stalledAt() {
        long[] matches = division.getInfo().getFollowerMatchIndices();
        if (matches == null) {
            // This peer is not the leader.
            return QuorumWatchdog.NOT_STALLED;
        }
        long flushed = division.getRaftLog().getFlushIndex();
        long ahead = Arrays.stream(matches).filter(match -> match > flushed).count();
        List<List<ServerRpcProto>> voters = voters();
        boolean majorityAhead = !voters.isEmpty() && voters.stream().allMatch(others -> 2 * ahead > others.size() + 1);
        return majorityAhead ? flushed : QuorumWatchdog.NOT_STALLED;
    }

    private List<ServerRpcProto> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    }

    private static List<ServerRpcProto> only(Collection<RaftPeer> voters, List<ServerRpcProto> followers) {
        Set<RaftPeerId> ids = voters.stream().map(RaftPeer::getId).collect(Collectors.toSet());
        return followers.stream()
                .filter(f -> ids.contains(RaftPeerId.valueOf(f.getId().getId())))
                .toList();
    }

    long silentMillis(RaftPeerId peer) {
        return followers().stream()
                .filter(f -> RaftPeerId.valueOf(f.getId().getId()).equals(peer))
                .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** The commit index reported by a peer, or 0 if it has reported none. */
    long commitOf(RaftPeerId peer) {
        return division.getCommitInfos().stream()
                .filter(info -> RaftPeerId.valueOf(info.getServer().getId()).equals(peer))
                .mapToLong(info -> info.getCommitIndex() + 1)
                .max()
                .orElse(0);
    }
}
