package io.cairn.consensus.health;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.protocol.EstimateRequest;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** Turns all health signals into a {@link ClusterHealth}. Thread-safe, except for {@link #observe}. Never blocks, logs or accesses the disk. */
public final class HealthMonitor {
    private final long ownId;
    private final MemberChanges raft;
    private final LocalSignals local;
    private final MemberReports reports;
    private final Gossip gossip;
    private final HealthLimits limits;
    private final Clock clock;

    private final IndexDelay sync = new IndexDelay();
    private final IndexDelay apply = new IndexDelay();
    private final IndexDelay entries = new IndexDelay();
    private final IndexDelay eventLoop = new IndexDelay();

    /** The number of test tasks that were given to the event loop, and the number that it has run. */
    private volatile long tasksSubmitted;

    private volatile long tasksRun;

    /** @param clockNanos the clock's time when the health was observed */
    private record Observation(ClusterHealth health, long clockNanos) {}

    private volatile Observation last;

    /** @param calls a client whose connections and thread carry no requests of Cairn's clients */
    public HealthMonitor(
            long ownId, MemberChanges raft, LocalSignals local, PeerCalls calls, HealthLimits limits, Clock clock) {
        this.ownId = ownId;
        this.raft = raft;
        this.local = local;
        this.gossip = new Gossip(ownId, local::placement);
        this.reports = new MemberReports(raft, calls, gossip, limits, clock);
        this.limits = limits;
        this.clock = clock;

        LocalHealth unmeasured = new LocalHealth(
                0, new Stalls(Duration.ZERO, Duration.ZERO, Duration.ZERO), 0, 0, 0, 0, 0, false, false);
        this.last = new Observation(
                new ClusterHealth(0, ownId, 0, false, Configuration.EMPTY, local.cluster(), unmeasured, Map.of()),
                clock.nanoTime());
    }

    /** Returns the result of the last {@link #observe}, which is at most one tick old. */
    public ClusterHealth latest() {
        return last.health();
    }

    /** Returns whether the control loop has stopped. Such a peer can follow, but as the leader it would send no heartbeats. */
    boolean isStale() {
        return clock.nanoTime() - last.clockNanos()
                > limits.silenceMax().plus(limits.idleTick()).toNanos();
    }

    /** Returns this peer's own condition. */
    public Condition condition() {
        return condition(latest().local());
    }

    private Condition condition(LocalHealth own) {
        Stalls stalls = own.stalls();
        return new Condition(
                local.isStopping(),
                stalls.isDiskStalled(),
                stalls.apply().compareTo(limits.silenceMax()) >= 0,
                own.eventLoopNanos() >= limits.silenceMax().toNanos(),
                local.exceedsQuota() || !local.hasSpace(ownId),
                stalls.sync(),
                local.placement());
    }

    /** Measures this peer, and reads all signals. Only the tick of the control loop may call this method. */
    public ClusterHealth observe() {
        long now = clock.nanoTime();
        long nanos = runningNanos(last, now);
        long leaderTerm = leaderTerm();
        ClusterHealth health = view(latest(), nanos, leaderTerm, measure(nanos, leaderTerm, raft.configuration()));
        last = new Observation(health, now);
        return health;
    }

    /** Returns the last tick's measurements of this peer, together with what Raft knows now. Changes nothing. */
    public ClusterHealth current() {
        Observation before = last;
        return view(
                before.health(),
                runningNanos(before, clock.nanoTime()),
                leaderTerm(),
                before.health().local());
    }

    /** See {@link ClusterHealth#nanos}. */
    private long runningNanos(Observation before, long clockNanos) {
        return before.health().nanos()
                + Math.min(
                        clockNanos - before.clockNanos(), 2 * limits.idleTick().toNanos());
    }

    private long leaderTerm() {
        return raft.leads() ? raft.term() : 0;
    }

    private ClusterHealth view(ClusterHealth before, long nanos, long leaderTerm, LocalHealth own) {
        Configuration configuration = raft.configuration();
        Map<Long, MemberHealth> members = new HashMap<>();
        if (leaderTerm != 0) {
            // A member's silence grows only while this peer runs and leads.
            LongUnaryOperator silenceMax = id ->
                    leaderTerm == before.leaderTerm() ? before.member(id).silenceNanos() + nanos - before.nanos() : 0;
            Stream.concat(configuration.current().stream(), configuration.previous().stream())
                    .forEach(member -> members.computeIfAbsent(
                            member.id(), id -> member(id, leaderTerm, own, silenceMax.applyAsLong(id))));
        }
        return new ClusterHealth(
                nanos,
                ownId,
                leaderTerm,
                leaderTerm != 0 && raft.leadsReady(),
                configuration,
                local.cluster(),
                own,
                Map.copyOf(members));
    }

    private LocalHealth measure(long nanos, long leaderTerm, Configuration configuration) {
        long applied = local.appliedIndex();
        long appended = raft.appendedIndex();
        sync.update(nanos, appended, raft.flushIndex());
        apply.update(nanos, raft.commit(), applied);
        entries.update(nanos, leaderTerm != 0 && leaderTerm == latest().leaderTerm() ? appended : 0, applied);
        eventLoop.update(nanos, tasksSubmitted, tasksRun);

        long testWrite = local.testWritePending().toNanos();
        Stalls stalls = new Stalls(
                Duration.ofNanos(Math.max(testWrite, sync.stalledNanos())),
                local.testWriteLatency(),
                Duration.ofNanos(apply.stalledNanos()));
        long tests = Math.max(testWrite, eventLoop.pendingNanos());
        long work = Math.max(
                Math.max(tests, stalls.sync().toNanos()),
                sync.recentNanos(limits.stall()) + apply.recentNanos(limits.stall()));
        long blocked = leaderTerm == 0 ? 0 : blockedNanos(tests);
        boolean inContact = leaderTerm == 0 ? raft.hearsLeader() : hearsAll(configuration);
        return new LocalHealth(
                applied,
                stalls,
                Math.max(blocked, entries.pendingNanos()),
                Math.max(blocked, entries.stalledNanos()),
                work,
                eventLoop.pendingNanos(),
                local.entryBytes(),
                local.shouldYield(),
                applied >= appended && blocked == 0 && inContact);
    }

    /**
     * Returns how long a test has waited, if that shows that this peer is stuck. Tests stand in for entries while there
     * are none. They are less telling than entries, so only a long wait counts, and only if no entry was applied in it.
     */
    private long blockedNanos(long testNanos) {
        long blocked = Math.min(testNanos, apply.sinceCompletionNanos());
        return blocked >= limits.silenceMax().toNanos() ? blocked : 0;
    }

    private boolean hearsAll(Configuration configuration) {
        return configuration.memberIds().stream()
                .allMatch(id -> id == ownId
                        || raft.silentMillis(id) <= limits.heartbeatOverdue().toMillis());
    }

    private MemberHealth member(long id, long leaderTerm, LocalHealth own, long silenceMaxNanos) {
        long sinceResponse = id == ownId ? 0 : TimeUnit.MILLISECONDS.toNanos(raft.silentMillis(id));
        Condition condition = id == ownId ? condition(own) : reports.condition(id);
        ReplicationState state = raft.replication(id);
        return new MemberHealth(
                state.isInSync() && condition.diskStalled() ? ReplicationState.STALLED : state,
                id == ownId ? raft.flushIndex() : raft.matchIndex(id),
                sinceResponse,
                Math.min(sinceResponse, silenceMaxNanos),
                local.hasSpace(id),
                condition,
                reports.estimate(id, leaderTerm, own.entryBytes()));
    }

    /** Requests the reports of other members that are due. Their responses show in later observations. */
    public void requestReports(ClusterHealth health) {
        reports.refresh(health);
    }

    /** Gives the event loop a test task, unless the previous one is still waiting. */
    public synchronized void testEventLoop() {
        if (tasksRun == tasksSubmitted) {
            long task = tasksRun + 1;
            tasksSubmitted = task;
            local.runOnEventLoop(() -> tasksRun = task);
        }
    }

    /** Asks a member for its condition now, and completes with whether it has responded. */
    CompletableFuture<Boolean> requestCondition(long id, Duration timeout) {
        return reports.requestCondition(id, timeout);
    }

    /** See {@link io.cairn.consensus.Replica#sharedSecret}. */
    public Bytes sharedSecret() {
        return gossip.secret();
    }

    void learn(EstimateRequest request) {
        gossip.learn(request);
    }
}
