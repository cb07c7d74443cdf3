package io.cairn.consensus.simulation;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.rpc.Replicator;
import io.cairn.store.model.EntryId;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.Timestamp;

/**
 * Models Ratis' leader for one term: its first entry and its commit rule. Each follower has a real {@link Replicator},
 * with Ratis' own base class and {@link FollowerInfo}. Indices count from 0.
 */
final class ModelLeader implements LeaderState {
    private static final RaftProperties PROPERTIES = new RaftProperties();
    private static final RaftServer SERVER = Stub.of(RaftServer.class, (method, arguments) -> PROPERTIES);
    private static final Constructor<?> FOLLOWER_INFO = followerInfoConstructor();

    private final SimulatedPeer peer;
    private final ModelRaft raft;
    private final ModelRaftLog raftLog;
    private final long term;
    private final long firstIndex;
    private final Map<Integer, Replicator> replicators = new TreeMap<>();
    private final Map<Long, CompletableFuture<Void>> unapplied = new TreeMap<>();
    private boolean ready;
    private boolean stopped;

    ModelLeader(SimulatedPeer peer) {
        this.peer = peer;
        this.raft = peer.raft;
        this.raftLog = peer.disk.raftLog;
        this.term = raft.term();
        this.firstIndex = raftLog.next();
    }

    void start() {
        RaftGroupMemberId self = RaftGroupMemberId.valueOf(RaftIds.peerId(peer.id), RaftIds.groupId(0));
        List<RaftPeer> members =
                raft.configuration().current().stream().map(RaftIds::peer).toList();
        Division division = division(self, members);
        for (int id = 1; id <= members.size(); id++) {
            if (id != peer.id) {
                FollowerInfo follower = followerInfo(self, members.get(id - 1));
                replicators.put(id, peer.replicators.add(division, this, follower, new SimulatedLink(peer, id)));
            }
        }
        append(LogEntryProto.newBuilder().setConfigurationEntry(RaftConfigurationProto.getDefaultInstance()));
        replicators.values().forEach(Replicator::start);
    }

    void stop() {
        stopped = true;
        replicators.values().forEach(Replicator::stopAsync);
        // On the process's thread, so that nothing runs after a crash.
        peer.thread.execute(() -> unapplied.values().forEach(entry -> entry.complete(null)));
    }

    boolean isReady() {
        return ready;
    }

    /** Completes when the entry is applied, or this leader is deposed. */
    CompletableFuture<?> append(LogEntryProto.Builder entry) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        unapplied.put(raftLog.next(), applied);
        raftLog.append(entry.setTerm(term).setIndex(raftLog.next()).build());
        raft.sync(this::updateCommit);
        replicators.values().forEach(Replicator::notifyLogAppender);
        return applied;
    }

    void applied(long index) {
        if (index == firstIndex) {
            ready = true;
            peer.applier.leadershipChanged();
        }
        if (index >= firstIndex) {
            unapplied.remove(index).complete(null);
        }
    }

    long commitOf(int follower) {
        return replicators.get(follower).getFollower().getCommitIndex();
    }

    /** Commits up to the last entry that a majority has, if that entry is from this term. */
    private void updateCommit() {
        long[] matches = new long[replicators.size() + 1];
        int count = 0;
        for (Replicator replicator : replicators.values()) {
            matches[count++] = replicator.getFollower().getMatchIndex();
        }
        matches[count] = raftLog.synced();
        Arrays.sort(matches);
        long index = Math.min(matches[matches.length - peer.world.scenario.majority()], raftLog.synced());
        if (!stopped && index >= firstIndex && index > raft.commitIndex()) {
            raft.commitUpTo(index);
            replicators.values().forEach(Replicator::notifyLogAppender);
        }
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
        long match = follower.getMatchIndex();
        peer.checker.matched(peer.id, (int) RaftIds.id(follower.getId()), match, raftLog.get(match));
        peer.thread.execute(this::updateCommit);
    }

    @Override
    public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
        peer.thread.execute(() -> raft.observeTerm(followerTerm));
        return followerTerm > term;
    }

    @Override
    public boolean isFollowerBootstrapping(FollowerInfo follower) {
        return false;
    }

    @Override
    public void checkHealth(FollowerInfo follower) {}

    @Override
    public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
        Stub.unknown("onFollowerCommitIndex");
    }

    @Override
    public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
        Stub.unknown("onAppendEntriesReply");
    }

    @Override
    public void restart(LogAppender appender) {
        Stub.unknown("restart");
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
            FollowerInfo follower, List<LogEntryProto> entries, TermIndex previous, long callId) {
        return (AppendEntriesRequestProto) Stub.unknown("newAppendEntriesRequestProto");
    }

    /** Returns a stub with the parts of the server that a replicator uses. */
    private Division division(RaftGroupMemberId self, List<RaftPeer> members) {
        DivisionInfo info = Stub.of(DivisionInfo.class, (method, arguments) -> switch (method) {
            case "isAlive", "isLeader" -> !stopped;
            case "getCurrentTerm" -> raft.term();
            default -> Stub.unknown(method);
        });
        RaftLog stub = Stub.of(RaftLog.class, (method, arguments) -> switch (method) {
            case "isOpened" -> true;
            case "getStartIndex" -> raftLog.start();
            case "getNextIndex" -> raftLog.next();
            case "getFlushIndex" -> raftLog.synced();
            case "getLastCommittedIndex" -> raft.commitIndex();
            case "get" -> raftLog.get((Long) arguments[0]);
            case "getTermIndex" -> raftLog.termIndex((Long) arguments[0]);
            default -> Stub.unknown(method);
        });
        StateMachine latestSnapshot = Stub.of(StateMachine.class, (method, arguments) -> {
            EntryId reported = peer.applier.purgeLimit().reported();
            return reported.index() == 0
                    ? null
                    : new FileListSnapshotInfo(List.of(), reported.term(), reported.index() - 1);
        });
        RaftConfiguration configuration =
                ServerImplUtils.newRaftConfiguration(members, List.of(), firstIndex, List.of(), List.of());
        return Stub.of(Division.class, (method, arguments) -> switch (method) {
            case "getRaftLog" -> stub;
            case "getInfo" -> info;
            case "getStateMachine" -> latestSnapshot;
            case "getMemberId" -> self;
            case "getPeer" -> members.get(peer.id - 1);
            case "getRaftConf" -> configuration;
            case "getRaftServer" -> SERVER;
            case "getThreadGroup" -> null;
            default -> Stub.unknown(method);
        });
    }

    private FollowerInfo followerInfo(RaftGroupMemberId self, RaftPeer follower) {
        Function<RaftPeerId, RaftPeer> unmoved = id -> follower;
        try {
            return (FollowerInfo)
                    FOLLOWER_INFO.newInstance(self, follower, unmoved, Timestamp.valueOf(0), firstIndex, true);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Constructor<?> followerInfoConstructor() {
        try {
            Constructor<?> only = Class.forName("org.apache.ratis.server.impl.FollowerInfoImpl")
                    .getDeclaredConstructors()[0];
            only.setAccessible(true);
            return only;
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
