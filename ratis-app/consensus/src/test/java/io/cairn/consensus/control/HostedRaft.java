package io.cairn.consensus.control;

import io.cairn.consensus.Role;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raftmodel.ModelRaft;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.rpc.Replicators;
import io.cairn.consensus.ratis.workaround.AppendSuspension;
import io.cairn.consensus.ratis.workaround.ElectionTimer;
import io.cairn.consensus.ratis.workaround.SimulatedElectionTimer;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Runs the model of Raft on the disk, threads and link of a {@link Host}, with the real election timer. */
abstract class HostedRaft extends ModelRaft {
    /** Gives an entry its size. The entry's call id refers to its command. */
    private static final byte[] PADDING = new byte[8 << 20];

    final Host host;
    final ModelCluster cluster;
    final SimulatedElectionTimer timer;

    private final List<Runnable> awaitingSync = new ArrayList<>();
    private boolean writingTerm;

    HostedRaft(Host host, ModelCluster cluster) {
        super(
                host.id,
                host.log,
                cluster.initialMembers,
                replicators(cluster),
                cluster.time,
                cluster.time.newScheduler());
        this.host = host;
        this.cluster = cluster;
        this.timer = new SimulatedElectionTimer(
                new ElectionTimer(ModelCluster.LIMITS.electionTimeout(), this::term, cluster.time, cluster.random));
        continueAfter(host.applied - 1, host.applied - 1);
    }

    /** A follower that fetches a snapshot gets no entries. This simulation has no snapshots, so it suspends them. */
    private static Replicators replicators(ModelCluster cluster) {
        return new Replicators(
                new AppendSuspension(member -> cluster.hosts.get(member).cutOff),
                CatchUpCosts.PREFER_LOG,
                ModelCluster.LIMITS.electionTimeout(),
                cluster.time);
    }

    @Override
    public ReplicationState replication(long member) {
        ReplicationState state = super.replication(member);
        return state == ReplicationState.NO_SPACE ? ReplicationState.NEEDS_SNAPSHOT : state;
    }

    void start() {
        timer.real().start();
        pollTimer();
    }

    void stop() {
        process.close();
        stepDown();
        raftLog.truncate(raftLog.synced() + 1);
    }

    @Override
    protected <R> CompletableFuture<R> call(Call<R> call) {
        List<LogEntryProto> entries =
                call.request() instanceof AppendEntriesRequestProto append ? append.getEntriesList() : List.of();
        int bytes = entries.stream().mapToInt(HostedRaft::bytes).sum();
        boolean ordered = call.method() == RpcMethod.APPEND_ENTRIES;
        return cluster.call(host, call.thread(), call.to(), bytes, ordered, call.timeout(), callee -> {
            if (call.request() instanceof AppendEntriesRequestProto append) {
                // As in RaftCallGuard, the timer learns of a request before the request waits for the disk.
                callee.timer.leaderHeard(append.getLeaderTerm());
            }
            return call.handler().apply(callee);
        });
    }

    // Elections

    private void pollTimer() {
        Role passive = configuration().hasVoter(host.id) ? Role.FOLLOWER : Role.LISTENER;
        Role role = leads() ? Role.LEADER : elections.isCandidate() ? Role.CANDIDATE : passive;
        // As in the real queue of Raft calls, a campaign waits for a call that waits for the disk.
        if (!follower.isSyncing() && !writingTerm && timer.hasExpired(role)) {
            elections.campaign();
        }
        process.schedule(timer.real().pollInterval(), this::pollTimer);
    }

    @Override
    public boolean hearsLeader() {
        return timer.real().hearsLeader();
    }

    @Override
    protected Duration voteTimeout() {
        return timer.voteTimeout();
    }

    /** As in Ratis, a failed write of the term ends the election thread. */
    @Override
    protected CompletableFuture<Void> storeVote(boolean own) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        if (own && host.failsTermWrite) {
            host.failsTermWrite = false;
            cluster.events.add("n" + host.id + " fails to write its term");
            return durable;
        }
        host.disk.use(process, () -> durable.complete(null));
        writingTerm |= own;
        return own ? durable.thenRun(() -> writingTerm = false) : durable;
    }

    @Override
    protected void onVoteGranted() {
        timer.granted();
    }

    @Override
    protected void onElected() {
        cluster.events.add("n" + host.id + " is elected");
    }

    @Override
    public CompletableFuture<?> transfer(Long target, Duration timeout) {
        cluster.events.add("n" + host.id + (target == null ? " steps down" : " transfers leadership to n" + target));
        if (target == null) {
            timer.real().resigned();
        }
        CompletableFuture<Void> locked = new CompletableFuture<>();
        host.ratis.use(process, () -> locked.complete(null));
        return locked.thenCompose(now -> super.transfer(target, timeout));
    }

    // Entries

    void append(ModelCluster.Proposal proposal, int bytes) {
        appendAsLeader(StateMachineLogEntryProto.newBuilder()
                .setCallId(cluster.proposals.size())
                .setLogData(UnsafeByteOperations.unsafeWrap(PADDING, 0, bytes)));
        cluster.proposals.add(proposal);
        expediteCommit(proposal.origin(), appendedIndex(), List.of());
    }

    static int bytes(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().getLogData().size();
    }

    @Override
    protected void switchThread(boolean endsHeartbeat, Runnable task) {
        process.execute(task);
    }

    @Override
    protected void afterSync(Runnable task) {
        awaitingSync.add(task);
        if (awaitingSync.size() == 1) {
            syncWaitingEntries();
        }
    }

    /** One sync covers all entries that were written before it began. */
    private void syncWaitingEntries() {
        List<Runnable> covered = List.copyOf(awaitingSync);
        host.disk.use(process, () -> {
            covered.forEach(Runnable::run);
            awaitingSync.subList(0, covered.size()).clear();
            if (!awaitingSync.isEmpty()) {
                syncWaitingEntries();
            }
        });
    }

    @Override
    protected void onCommitted(LogEntryProto entry) {
        if (leads() && entry.hasConfigurationEntry()) {
            cluster.committed(RaftIds.configuration(entry.getConfigurationEntry()));
        }
    }

    @Override
    protected void onApplyThread(Runnable task) {
        host.apply.use(process, task);
    }

    @Override
    protected void apply(LogEntryProto entry) {
        host.applied++;
        ClusterMetadata metadata = host.state.clusterMetadata();
        if (entry.hasConfigurationEntry()) {
            store(metadata.with(RaftIds.configuration(entry.getConfigurationEntry())));
            return;
        }
        ModelCluster.Proposal proposal =
                cluster.proposals.get((int) entry.getStateMachineLogEntry().getCallId());
        Outcome outcome = null;
        if (proposal.command() instanceof MemberCommand command) {
            Outcome.Reason rejection = command.rejection(metadata);
            store(rejection == null ? command.change(metadata) : metadata);
            outcome = rejection == null ? new Outcome.Published(1) : new Outcome.Rejected(1, rejection);
        }
        if (proposal.origin() == host.id) {
            proposal.applied().complete(outcome);
        }
    }

    private void store(ClusterMetadata metadata) {
        host.state = host.state.with(metadata, DedupTable.NONE);
    }
}
