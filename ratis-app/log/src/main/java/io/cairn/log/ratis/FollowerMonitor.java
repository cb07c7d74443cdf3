package io.cairn.log.ratis;

import io.cairn.log.ratis.model.RaftIds;
import io.cairn.log.ratis.repair.EntryPause;
import io.cairn.log.ratis.repair.QuorumWatchdog;
import java.time.Duration;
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

/** The leader's view of its followers. Gives up leadership when a majority stops responding. */
final class FollowerMonitor implements AutoCloseable {
    private final Division division;
    private final EntryPause pause;
    private final QuorumWatchdog watchdog;

    /** Gives up leadership. */
    interface Transfer {
        /** @param successor the successor, or null for any peer */
        CompletableFuture<?> to(@Nullable Long successor);
    }

    FollowerMonitor(Division division, EntryPause pause, Duration electionTimeout, Transfer transfer) {
        this.division = division;
        this.pause = pause;
        this.watchdog = new QuorumWatchdog(
                new QuorumWatchdog.Leadership() {
                    @Override
                    public List<List<ServerRpcProto>> voters() {
                        return otherVoters();
                    }

                    @Override
                    public long heldUpAt() {
                        return diskHoldsUpAt();
                    }

                    @Override
                    public void stepDown() {
                        transfer.to(null);
                    }

                    @Override
                    public void handOver() {
                        transfer.to(liveliest()).whenComplete((done, failure) -> {
                            if (failure != null) {
                                stepDown();
                            }
                        });
                    }
                },
                electionTimeout);
    }

    /** One list per configuration that needs a majority; empty if this peer is not the leader. */
    private List<List<ServerRpcProto>> otherVoters() {
        if (!division.getInfo().isLeader()) {
            return List.of();
        }
        List<ServerRpcProto> followers = followers();
        RaftConfiguration conf = division.getRaftConf();
        List<ServerRpcProto> current = only(conf.getCurrentPeers(RaftPeerRole.FOLLOWER), followers);
        Collection<RaftPeer> before = conf.getPreviousPeers(RaftPeerRole.FOLLOWER);
        return before.isEmpty() ? List.of(current) : List.of(current, only(before, followers));
    }

    /** Skips paused followers, which could not catch up and so would not take over. */
    private @Nullable Long liveliest() {
        return otherVoters().stream()
                .flatMap(List::stream)
                .filter(voter -> !pause.isPaused(id(voter)))
                .min(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(FollowerMonitor::id)
                .orElse(null);
    }

    private static long id(ServerRpcProto voter) {
        return RaftIds.id(RaftPeerId.valueOf(voter.getId().getId()));
    }

    private long diskHoldsUpAt() {
        long flushed = division.getRaftLog().getFlushIndex();
        long ahead = Arrays.stream(division.getInfo().getFollowerMatchIndices())
                .filter(match -> match > flushed)
                .count();
        List<List<ServerRpcProto>> voters = otherVoters();
        boolean without = !voters.isEmpty() && voters.stream().allMatch(others -> 2 * ahead > others.size() + 1);
        return without ? flushed : QuorumWatchdog.NOT_HELD_UP;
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

    @Override
    public void close() {
        watchdog.close();
    }
}
