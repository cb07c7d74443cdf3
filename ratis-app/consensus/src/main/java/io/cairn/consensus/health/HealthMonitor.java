package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Turns all health signals into a {@link ClusterHealth}. Thread-safe; never blocks, logs or accesses the disk. */
public final class HealthMonitor {
    private final long ownId;
    private final MemberChanges raft;
    private final LocalSignals local;
    private final MemberReports reports;
    private final HealthLimits limits;
    private final Clock clock;

    private final IndexDelay sync = new IndexDelay();
    private final IndexDelay apply = new IndexDelay();
    private final IndexDelay entries = new IndexDelay();
    private final IndexDelay eventLoop = new IndexDelay();

    /** The number of test tasks that were given to the event loop, and the number that it has run. */
    private long tasksSubmitted;

    private volatile long tasksRun;

    private long observedNanos;

    /** See {@link ClusterHealth#nanos}. */
    private long nanos;

    private volatile ClusterHealth latest;

    /** @param calls a client whose connections and thread carry no requests of Cairn's clients */
    public HealthMonitor(
            long ownId, MemberChanges raft, LocalSignals local, PeerCalls calls, HealthLimits limits, Clock clock) {
        this.ownId = ownId;
        this.raft = raft;
        this.local = local;
        this.reports = new MemberReports(raft, calls, limits, clock);
        this.limits = limits;
        this.clock = clock;
        this.observedNanos = clock.nanoTime();
        LocalHealth unmeasured = new LocalHealth(
                0, new Stalls(Duration.ZERO, Duration.ZERO, Duration.ZERO), 0, 0, 0, 0, 0, false, false);
        this.latest = new ClusterHealth(0, ownId, 0, false, Configuration.EMPTY, local.cluster(), unmeasured, Map.of());
    }

    /** Returns the result of the last {@link #observe}, which is at most one tick old. */
    public ClusterHealth latest() {
        return latest;
    }

    /** Returns this peer's own condition. */
    public Condition condition() {
        return condition(latest.local());
    }

    private Condition condition(LocalHealth own) {
        Stalls stalls = own.stalls();
        return new Condition(
                local.isStopping(),
                stalls.isDiskStalled(),
                stalls.apply().compareTo(limits.silenceMax()) >= 0,
                own.eventLoopNanos() >= limits.silenceMax().toNanos(),
                local.exceedsQuota() || !local.hasSpace(ownId),
                stalls.sync());
    }

    /** Reads all signals. */
    public synchronized ClusterHealth observe() {
        long now = clock.nanoTime();
        nanos += Math.min(now - observedNanos, 2 * limits.idleTick().toNanos());
        observedNanos = now;
        long leaderTerm = raft.leads() ? raft.term() : 0;
        Configuration configuration = raft.configuration();
        LocalHealth own = measure(leaderTerm, configuration);
        Map<Long, MemberHealth> members = new HashMap<>();
        if (leaderTerm != 0) {
            Stream.concat(configuration.current().stream(), configuration.previous().stream())
                    .forEach(member -> members.computeIfAbsent(member.id(), id -> member(id, leaderTerm, own)));
        }
        latest = new ClusterHealth(
                nanos,
                ownId,
                leaderTerm,
                leaderTerm != 0 && raft.leadsReady(),
                configuration,
                local.cluster(),
                own,
                Map.copyOf(members));
        return latest;
    }

    private LocalHealth measure(long leaderTerm, Configuration configuration) {
        long applied = local.appliedIndex();
        long appended = raft.appendedIndex();
        sync.update(nanos, appended, raft.flushIndex());
        apply.update(nanos, raft.commit(), applied);
        entries.update(nanos, leaderTerm != 0 && leaderTerm == latest.leaderTerm() ? appended : 0, applied);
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

    private MemberHealth member(long id, long leaderTerm, LocalHealth own) {
        Condition condition = id == ownId ? condition(own) : reports.condition(id);
        ReplicationState state = raft.replication(id);
        return new MemberHealth(
                state.isInSync() && condition.diskStalled() ? ReplicationState.STALLED : state,
                id == ownId ? raft.flushIndex() : raft.matchIndex(id),
                id == ownId || leaderTerm != latest.leaderTerm() ? 0 : silenceNanos(id),
                local.hasSpace(id),
                condition,
                reports.estimate(id, leaderTerm, own.entryBytes()));
    }

    /** Returns a member's silence, which grows only while this peer runs and leads. */
    private long silenceNanos(long id) {
        return Math.min(
                TimeUnit.MILLISECONDS.toNanos(raft.silentMillis(id)),
                latest.member(id).silenceNanos() + nanos - latest.nanos());
    }

    /** Requests the reports of other members that are due. Their responses show in later observations. */
    public void requestReports(ClusterHealth health) {
        reports.refresh(health);
    }

    /** Gives the event loop a test task, unless the previous one is still waiting. */
    public synchronized void testEventLoop() {
        if (tasksRun == tasksSubmitted) {
            long task = ++tasksSubmitted;
            local.runOnEventLoop(() -> tasksRun = task);
        }
    }

    /** Asks a member for its condition now, and completes with whether it has responded. */
    CompletableFuture<Boolean> requestCondition(long id, Duration timeout) {
        return reports.requestCondition(id, timeout);
    }
}
