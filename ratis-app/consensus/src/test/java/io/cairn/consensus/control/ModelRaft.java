package io.cairn.consensus.control;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Role;
import io.cairn.consensus.raft.HeartbeatPermit;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.ratis.workaround.ElectionTimer;
import io.cairn.consensus.ratis.workaround.SimulatedElectionTimer;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Models one process' Raft: pre-votes, elections, the log, and changes of one member at a time. As in Ratis, a leader
 * commits only what it has on disk, and a failed write of the term ends the election thread. The election timer is real.
 */
abstract class ModelRaft implements MemberChanges {
    final Host host;
    final ModelCluster cluster;

    /** Stands for all threads of the process. */
    final Scheduler process;

    /** Null unless this peer leads. */
    ModelLeader leading;

    HeartbeatPermit permit;
    int commit;
    private final SimulatedElectionTimer timer;
    private Configuration configuration;
    private int configurationIndex;
    private long leader;
    private boolean syncing;
    private boolean applying;
    private boolean writingTerm;
    private final List<Runnable> awaitingSync = new ArrayList<>();

    /** Identifies the campaign in progress; null if there is none. */
    private Object campaign;

    /** @param match the last index that matches the leader's, or -1 if the request does not continue the log */
    record Reply(long term, int match) {}

    ModelRaft(Host host, ModelCluster cluster) {
        this.host = host;
        this.cluster = cluster;
        this.process = cluster.time.newScheduler();
        this.timer = new SimulatedElectionTimer(
                new ElectionTimer(ModelCluster.LIMITS.electionTimeout(), this::term, cluster.time, cluster.random));
        this.commit = host.applied;
        findConfiguration();
    }

    void start() {
        timer.real().start();
        pollTimer();
        work();
    }

    void stop() {
        process.close();
        host.log.subList(Math.max(1, host.flushed), host.log.size()).clear();
    }

    private void pollTimer() {
        Role role = leads()
                ? Role.LEADER
                : campaign != null ? Role.CANDIDATE : configuration.hasVoter(host.id) ? Role.FOLLOWER : Role.LISTENER;
        // As in the real queue of Raft calls, a campaign waits for a sync or an election thread that waits for the
        // disk.
        if (awaitingSync.isEmpty() && !writingTerm && timer.hasExpired(role)) {
            campaign();
        }
        process.schedule(timer.real().pollInterval(), this::pollTimer);
    }

    void campaign() {
        requestVotes(true, this::elect);
    }

    /** Begins an election without a pre-vote. */
    void elect() {
        Object own = new Object();
        observeTerm(host.term + 1);
        host.vote = host.id;
        campaign = own;
        if (host.failsTermWrite) {
            host.failsTermWrite = false;
            cluster.events.add("n" + host.id + " fails to write its term");
            return;
        }
        writingTerm = true;
        host.disk.use(process, () -> {
            writingTerm = false;
            if (own.equals(campaign)) {
                requestVotes(false, this::lead);
            }
        });
    }

    private void requestVotes(boolean preVote, Runnable won) {
        Object own = new Object();
        campaign = own;
        long term = host.term;
        long log = logPosition();
        Set<Long> granted = new HashSet<>(Set.of(host.id));
        Runnable count = () -> {
            if (own.equals(campaign) && configuration.isMajority(granted)) {
                won.run();
            }
        };
        CompletableFuture<?>[] votes = configuration.voterIds().stream()
                .filter(voter -> voter != host.id)
                .map(voter -> cluster.call(
                                host.peer,
                                voter,
                                0,
                                timer.voteTimeout(),
                                callee -> callee.vote(preVote, host.id, term, log))
                        .thenAccept(reply -> {
                            observeTerm(reply.term());
                            if (reply.match() >= 0 && granted.add(voter)) {
                                count.run();
                            }
                        }))
                .toArray(CompletableFuture[]::new);
        count.run();
        CompletableFuture.allOf(votes)
                .whenComplete((all, failure) -> campaign = own.equals(campaign) ? null : campaign);
    }

    /** Returns a number that is higher for a more up-to-date log. */
    private long logPosition() {
        return host.log.get(host.log.size() - 1).term() << 32 | host.log.size();
    }

    CompletableFuture<Reply> vote(boolean preVote, long candidate, long term, long log) {
        if (!preVote) {
            observeTerm(term);
        }
        boolean free = preVote
                ? !leads() && (!hearsLeader() || leader == candidate)
                : term == host.term && (host.vote == 0 || host.vote == candidate);
        if (!free || log < logPosition()) {
            return CompletableFuture.completedFuture(new Reply(host.term, -1));
        }
        timer.granted();
        if (preVote) {
            return CompletableFuture.completedFuture(new Reply(host.term, 0));
        }
        host.vote = candidate;
        CompletableFuture<Reply> durable = new CompletableFuture<>();
        host.disk.use(process, () -> durable.complete(new Reply(term, 0)));
        return durable;
    }

    private void lead() {
        campaign = null;
        leader = host.id;
        cluster.events.add("n" + host.id + " is elected");
        leading = new ModelLeader(host.peer);
        leading.append(new Host.LogEntry(host.term, 0, configuration, null, null, 0));
    }

    void observeTerm(long term) {
        if (term > host.term) {
            host.term = term;
            host.vote = 0;
            follow(0);
        }
    }

    void follow(long newLeader) {
        leader = newLeader;
        leading = null;
        campaign = null;
    }

    /** Handles a leader's request. The reply to entries waits for the disk, and the reply to a heartbeat does not. */
    CompletableFuture<Reply> receive(
            long from, long term, int previous, long previousTerm, List<Host.LogEntry> entries, int leaderCommit) {
        observeTerm(term);
        if (term == host.term) {
            follow(from);
            timer.leaderHeard(term);
        }
        if (term < host.term
                || previous > host.log.size()
                || host.log.get(previous - 1).term() != previousTerm) {
            return CompletableFuture.completedFuture(new Reply(host.term, -1));
        }
        int end = previous;
        for (Host.LogEntry entry : entries) {
            if (end < host.log.size() && host.log.get(end).term() != entry.term()) {
                host.log.subList(end, host.log.size()).clear();
                host.flushed = Math.min(host.flushed, end);
                findConfiguration();
            }
            if (end++ == host.log.size()) {
                append(entry);
            }
        }
        Reply reply = new Reply(term, end);
        commit = Math.max(commit, Math.min(leaderCommit, Math.min(end, host.flushed)));
        CompletableFuture<Reply> durable = new CompletableFuture<>();
        whenSynced(entries.isEmpty() ? 0 : end, () -> durable.complete(reply));
        work();
        return durable;
    }

    private void whenSynced(int index, Runnable then) {
        if (host.flushed >= index) {
            then.run();
        } else if (index <= host.log.size()) {
            awaitingSync.add(() -> whenSynced(index, then));
        }
    }

    void append(Host.LogEntry entry) {
        host.log.add(entry);
        if (entry.configuration() != null) {
            findConfiguration();
        }
    }

    private void findConfiguration() {
        configurationIndex = host.log.size();
        while (host.log.get(configurationIndex - 1).configuration() == null) {
            configurationIndex--;
        }
        configuration = host.log.get(configurationIndex - 1).configuration();
    }

    /** Starts a sync and the apply of the next entry, unless they are in progress. */
    void work() {
        if (!syncing && host.flushed < host.log.size()) {
            int upTo = host.log.size();
            syncing = true;
            host.disk.use(process, () -> synced(upTo));
        }
        if (!applying && host.applied < commit) {
            applying = true;
            host.apply.use(process, () -> {
                applying = false;
                apply(host.log.get(host.applied++));
                work();
            });
        }
    }

    private void synced(int upTo) {
        syncing = false;
        host.flushed = Math.min(upTo, host.log.size());
        List<Runnable> waiting = List.copyOf(awaitingSync);
        awaitingSync.clear();
        waiting.forEach(Runnable::run);
        if (leads()) {
            leading.updateCommit();
        }
        work();
    }

    private void apply(Host.LogEntry entry) {
        ClusterMetadata metadata = host.state.clusterMetadata();
        Outcome outcome = null;
        if (entry.configuration() != null) {
            metadata = metadata.with(entry.configuration());
        } else if (entry.command() instanceof MemberCommand command) {
            Outcome.Reason rejection = command.rejection(metadata);
            metadata = rejection == null ? command.change(metadata) : metadata;
            outcome = rejection == null ? new Outcome.Published(1) : new Outcome.Rejected(1, rejection);
        }
        host.state = host.state.with(metadata, DedupTable.NONE);
        if (entry.origin() == host.id) {
            entry.applied().complete(outcome);
        }
    }

    private boolean isChanging() {
        return !leadsReady() || configurationIndex > commit;
    }

    @Override
    public CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
        if (isChanging() || !from.equals(configuration)) {
            return CompletableFuture.failedFuture(new RefusedException(RefusedException.Reason.TOO_BUSY));
        }
        CompletableFuture<Outcome> applied = new CompletableFuture<>();
        leading.append(new Host.LogEntry(host.term, 0, new Configuration(to, List.of()), null, applied, host.id));
        return applied;
    }

    @Override
    public CompletableFuture<?> transfer(Long target, Duration timeout) {
        cluster.events.add("n" + host.id + (target == null ? " steps down" : " transfers leadership to n" + target));
        CompletableFuture<Void> done = new CompletableFuture<>();
        host.ratis.use(process, () -> {
            if (target == null) {
                follow(leads() ? 0 : leader);
                done.complete(null);
            } else if (isChanging()) {
                done.completeExceptionally(new RefusedException(RefusedException.Reason.TOO_BUSY));
            } else {
                leading.transfer(target, timeout, done);
            }
        });
        return done;
    }

    @Override
    public long term() {
        return host.term;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public boolean leads() {
        return leading != null;
    }

    @Override
    public boolean leadsReady() {
        return leads() && host.applied >= leading.firstIndex;
    }

    @Override
    public long commit() {
        return commit;
    }

    @Override
    public long earlyCommit() {
        return 0;
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public void expediteCommit(long follower, long index, List<String> subscribedPrefixes) {
        throw new UnsupportedOperationException("the model has no reads");
    }

    @Override
    public long appendedIndex() {
        return host.log.size();
    }

    @Override
    public long flushIndex() {
        return host.flushed;
    }

    @Override
    public long matchIndex(long member) {
        return leads() ? leading.match(member) : 0;
    }

    @Override
    public long commitOf(long member) {
        return Math.min(commit, matchIndex(member));
    }

    @Override
    public boolean hearsLeader() {
        return timer.real().hearsLeader();
    }

    @Override
    public void permitHeartbeats(HeartbeatPermit next) {
        permit = next;
    }

    @Override
    public ReplicationState replication(long member) {
        return leads() ? leading.state(member) : ReplicationState.UNKNOWN;
    }

    @Override
    public long silentMillis(long member) {
        return leads() ? leading.silentMillis(member) : Long.MAX_VALUE;
    }
}
