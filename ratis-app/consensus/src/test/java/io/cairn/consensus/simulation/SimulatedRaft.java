package io.cairn.consensus.simulation;

import io.cairn.consensus.raft.LeaderRaftLog;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raftmodel.ModelRaft;
import io.cairn.consensus.ratis.workaround.InstallRequests;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Runs the model of Raft with random latencies, and reports each step to the {@link Checker}. A peer campaigns without a
 * pre-vote and no leader checks its quorum, so elections are more disruptive and deposed leaders last longer than in a
 * real cluster.
 */
final class SimulatedRaft extends ModelRaft implements LeaderRaftLog {
    private static final int SYNC_MICROS = 3000;
    private static final int APPLY_MICROS = 1000;
    private static final int THREAD_SWITCH_MICROS = 200;

    /**
     * The probability that a heartbeat stalls. It is much higher than the probability of other stalls, because few
     * requests wait for a heartbeat.
     */
    private static final double HEARTBEAT_STALLS = 0.2;

    private final SimulatedPeer peer;
    private final World world;
    private final Runnable elected;
    private InstallRequests installs;
    private long electionMicros;
    private long syncsEndMicros;

    /** @param from the snapshot that the process starts from */
    SimulatedRaft(SimulatedPeer peer, EntryId from, Runnable elected) {
        super(
                peer.id,
                peer.disk.raftLog,
                peer.world.scenario.configuration(),
                peer.replicators,
                peer.world.time,
                peer.thread);
        this.peer = peer;
        this.world = peer.world;
        this.elected = elected;
        continueAfter(from.index() - 1, from.index() - 1);
        if (raftLog.next() <= commitIndex()) {
            raftLog.skipTo(commitIndex());
        }
    }

    void start() {
        follower.queuesHeartbeats = !world.random.nextBoolean();
        installs = new InstallRequests(peer.progress.purgeLimit(), peer.snapshots.fetcher, this::installFetched);
        postponeElection();
        checkElectionTimer();
    }

    void crash() {
        stepDown();
        raftLog.sync(world.random.nextLong(raftLog.synced(), raftLog.next()), this::onSynced);
        long lost = raftLog.next() - raftLog.synced() - 1;
        if (lost > 0) {
            peer.record(Event.UNSYNCED_ENTRIES_LOST, () -> Long.toString(lost));
            raftLog.truncate(raftLog.synced() + 1);
        }
    }

    @Override
    public long roundTripNanos(long other) {
        return leads() ? replicators.roundTripNanos(other, configuration()) : 0;
    }

    @Override
    public CompletableFuture<?> append(long term, Entry entry, byte[] bytes) throws RefusedException {
        if (!leadsReady()) {
            throw new RefusedException(
                    leads() ? RefusedException.Reason.NOT_READY : RefusedException.Reason.NOT_LEADER);
        }
        if (term != term()) {
            throw new RefusedException(RefusedException.Reason.WRONG_TERM);
        }
        if (entry.batches().size() > 1) {
            peer.record(Event.ENTRY_WITH_SEVERAL_BATCHES, () -> entry.batches().size() + " at " + (raftLog.next() + 1));
        }
        if (commit() < raftLog.next()) {
            peer.record(Event.ENTRIES_OVERLAP, () -> (raftLog.next() - commit()) + " before " + (raftLog.next() + 1));
        }
        CompletableFuture<?> applied =
                appendAsLeader(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(bytes)));
        entry.batches().forEach(batch -> expediteCommit(batch.origin(), raftLog.next(), List.of()));
        return applied;
    }

    @Override
    protected <R> CompletableFuture<R> call(Call<R> call) {
        Network.Handler<R> handler = callee -> call.handler().apply(callee.raft).thenApply(reply -> {
            if (call.request() instanceof AppendEntriesRequestProto append) {
                recordJoin(callee, append, (AppendEntriesReplyProto) reply);
            }
            return reply;
        });
        return peer.network.call(peer.id, (int) call.to(), call.thread(), call.timeout(), call.request(), handler);
    }

    private static void recordJoin(
            SimulatedPeer callee, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getMatchIndex() > request.getPreviousLog().getIndex() + request.getEntriesCount()) {
            callee.record(Event.APPENDS_JOINED, () -> "up to " + (reply.getMatchIndex() + 1));
        }
    }

    // Elections

    private void postponeElection() {
        electionMicros = world.micros()
                + Scenario.ELECTION_TIMEOUT_MICROS
                + world.random.nextInt(Scenario.ELECTION_TIMEOUT_MICROS);
    }

    private void checkElectionTimer() {
        if (world.micros() >= electionMicros) {
            postponeElection();
            if (!leads()) {
                peer.record(Event.ELECTION, () -> "for term " + (term() + 1));
                elections.elect();
            }
        }
        process.schedule(Duration.ofNanos(1000 * (electionMicros - world.micros())), this::checkElectionTimer);
    }

    @Override
    public boolean hearsLeader() {
        throw new UnsupportedOperationException("this simulation has no pre-votes");
    }

    @Override
    protected Duration voteTimeout() {
        return Duration.ofSeconds(1);
    }

    /** The term and the vote are durable immediately, because RaftCallGuard syncs them before any reply. */
    @Override
    protected CompletableFuture<Void> storeVote(boolean own) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected void onVoteGranted() {
        postponeElection();
    }

    @Override
    protected void onElected() {
        peer.record(Event.LEADER_ELECTED, () -> "in term " + term());
        elected.run();
    }

    @Override
    protected void onReady() {
        peer.applier.leadershipChanged();
    }

    @Override
    protected void onDeposed() {
        postponeElection();
    }

    @Override
    protected void onFollowing(boolean leaderChanged) {
        postponeElection();
        if (leaderChanged) {
            installs.leaderChanged(term());
            peer.applier.leadershipChanged();
        }
    }

    // Replication

    @Override
    protected void switchThread(boolean endsHeartbeat, Runnable task) {
        peer.later(endsHeartbeat && world.fault(HEARTBEAT_STALLS) ? Scenario.STALL_MICROS : THREAD_SWITCH_MICROS, task);
    }

    @Override
    protected void afterSync(Runnable task) {
        syncsEndMicros = Math.max(syncsEndMicros, world.micros())
                + world.latency(SYNC_MICROS).toNanos() / 1000;
        process.schedule(Duration.ofNanos(1000 * (syncsEndMicros - world.micros())), task);
    }

    @Override
    protected void onSynced(LogEntryProto entry) {
        peer.checker.synced(peer.id, entry);
    }

    @Override
    protected void onTruncating(LogEntryProto first) {
        peer.record(Event.TRUNCATION, () -> "from " + Checker.entryId(first));
    }

    @Override
    protected void onMatched(long member, long index) {
        peer.checker.matched(peer.id, (int) member, index, raftLog.get(index));
    }

    @Override
    protected void onCommitted(LogEntryProto entry) {
        peer.checker.committed(peer.id, entry, leads());
    }

    @Override
    protected void onCommitReported(long index) {
        peer.checker.reported(peer.id, index);
    }

    // The apply thread

    @Override
    protected void onApplyThread(Runnable task) {
        peer.later(APPLY_MICROS, task);
    }

    @Override
    protected void apply(LogEntryProto entry) {
        if (entry.hasConfigurationEntry()) {
            peer.applier.configuration(Checker.entryId(entry), configuration());
            peer.applier.advance(Checker.entryId(entry));
            return;
        }
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        try {
            peer.applier.apply(Checker.entryId(entry), EntryCodec.decode(data.asReadOnlyByteBuffer()), data.size());
        } catch (MalformedBatchException e) {
            peer.fail("apply", e);
        }
    }

    @Override
    protected EntryId snapshot() {
        return peer.applier.purgeLimit().reported();
    }

    @Override
    protected InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        return installs.handle(request);
    }

    /** Closes the Raft log, installs the fetched snapshot, and reopens the Raft log. */
    private void installFetched() throws IOException {
        peer.snapshots.fetcher.install();
        peer.applier.installed();
        peer.record(Event.INSTALL, snapshot()::toString);
        continueAfter(
                peer.state.lastEntry().index() - 1, peer.applier.delivered().index() - 1);
        peer.checker.reached(peer.id, commitIndex());
        wakeApplyThread();
    }

    /** Purges on the apply thread, up to what the applier reports by then. */
    void purge(Runnable then) {
        onApplyThread(() -> {
            raftLog.purge(peer.applier.purgeLimit().report().index() - 1);
            then.run();
        });
    }
}
