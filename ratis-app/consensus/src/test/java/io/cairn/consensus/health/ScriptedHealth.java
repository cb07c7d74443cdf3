package io.cairn.consensus.health;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Placement;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.cluster.ClusterState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The real monitor and check of peer 1, on top of a {@link ScriptedRaft} that leads term 1. */
public final class ScriptedHealth implements LocalSignals {
    public static final HealthLimits LIMITS = new HealthLimits(Duration.ofSeconds(1));

    public final HealthMonitor monitor;
    public final MemberCheck check;
    public boolean stopping;
    public boolean shouldYield;
    public long fullDisk;
    public Duration sync = Duration.ofMillis(2);
    private final Supplier<ClusterState> cluster;
    private final SimulatedTime time;

    public ScriptedHealth(ScriptedRaft raft, PeerCalls calls, Supplier<ClusterState> cluster, SimulatedTime time) {
        this.cluster = cluster;
        this.time = time;
        raft.leads = true;
        raft.term = 1;
        monitor = new HealthMonitor(1, raft, this, calls, LIMITS, time);
        check = new FreshEntryCheck(
                monitor, raft, (tick, requester) -> new CompletableFuture<>(), time, time.newScheduler());
    }

    /** For tests in which every member responds, and reports no problem. */
    public static PeerCalls respondingMembers() {
        return respondingMembers(id -> false);
    }

    /** For tests in which every member responds, and some report that they lack space. */
    public static PeerCalls respondingMembers(LongPredicate lacksSpace) {
        return new PeerCalls(
                (address, request, timeout, quick) -> {
                    PeerResponse.Builder response = PeerResponse.newBuilder()
                            .setResponder(Long.parseLong(address.substring(address.indexOf(':') + 1)));
                    if (lacksSpace.test(response.getResponder())) {
                        response.getTermBuilder().setLacksSpace(true);
                    }
                    return CompletableFuture.completedFuture(response.build().toByteArray());
                },
                1,
                () -> 0,
                Long::toString);
    }

    /** Advances the time until the future is complete, and returns its result or throws its failure. */
    public <T> T await(CompletableFuture<T> future) {
        time.advance(Duration.ZERO);
        for (int millis = 0; !future.isDone(); millis++) {
            assertTrue(millis < 10_000, "still waiting");
            time.advance(Duration.ofMillis(1));
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    @Override
    public long appliedIndex() {
        return Long.MAX_VALUE;
    }

    @Override
    public ClusterState cluster() {
        return cluster.get();
    }

    @Override
    public long entryBytes() {
        return 0;
    }

    @Override
    public long proposalBytes() {
        return 0;
    }

    @Override
    public boolean isCutOff() {
        return false;
    }

    @Override
    public boolean isStopping() {
        return stopping;
    }

    @Override
    public boolean exceedsQuota() {
        return false;
    }

    @Override
    public boolean hasSpace(long member) {
        return member != fullDisk;
    }

    @Override
    public boolean shouldYield() {
        return shouldYield;
    }

    @Override
    public Duration testWritePending() {
        return Duration.ZERO;
    }

    @Override
    public Duration testWriteLatency() {
        return sync;
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        task.run();
    }

    /** Returns the problem of a member in this state, as messages word it. */
    public static String problem(ReplicationState state) {
        return MemberHealth.UNKNOWN.with(state).problem().orElseThrow();
    }

    /** Advances the time, with the ticks that the control loop would make. */
    public void run(Duration duration) {
        for (long ticks = duration.dividedBy(LIMITS.tick()); ticks > 0; ticks--) {
            monitor.observe();
            time.advance(LIMITS.tick());
        }
    }

    /** Advances the time without a tick, as a pause of the process does. */
    public void pause(Duration duration) {
        time.advance(duration);
    }

    @Override
    public Placement placement() {
        return Placement.NONE;
    }
}
