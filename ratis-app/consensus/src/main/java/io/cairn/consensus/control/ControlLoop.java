package io.cairn.consensus.control;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.SpareStatus;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.HealthMonitor;
import io.cairn.consensus.membership.LeaderTransfers;
import io.cairn.consensus.membership.MemberService;
import io.cairn.consensus.membership.SpareMonitor;
import io.cairn.consensus.membership.TakeoverPolicy;
import io.cairn.consensus.raft.HeartbeatPermit;
import io.cairn.consensus.raft.MemberChanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes the cluster's health on each tick, passes the view to the policies, and starts the actions that they return.
 * A tick never blocks, logs or accesses the disk. If the ticks stop anyway, so do this peer's heartbeats.
 */
public final class ControlLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);

    /**
     * How long a peer must be quiet before it counts as idle. This is long enough for the background work that follows
     * a write, such as a flush and the comparison of checksums.
     */
    private static final Duration IDLE_AFTER = Duration.ofSeconds(10);

    /** The largest change of the wall clock, relative to the monotonic clock, that does not count as a step. */
    private static final long CLOCK_STEP_MILLIS = 1000;

    /**
     * The threads that a loop uses.
     *
     * @param timer runs the ticks; closing it ends the loop
     * @param actions runs the log statements of the actions, which may block
     */
    public record Threads(Scheduler timer, Executor actions, PeriodicTasks periodic) {}

    private final HealthMonitor monitor;
    private final MemberChanges raft;
    private final MemberService members;
    private final LeaderTransfers transfers;
    private final HealthLimits limits;
    private final Clock clock;
    private final Threads threads;

    // Confined to the timer.
    private final LeaderPolicy leadership;
    private final TakeoverPolicy spares = new TakeoverPolicy();
    private final SpareMonitor spareMonitor = new SpareMonitor();
    private ClusterHealth previous;
    private CompletableFuture<?> steppingDown = CompletableFuture.completedFuture(null);
    private long activeNanos;
    private long clockOffsetMillis;

    private volatile SpareStatus spareStatus = SpareStatus.of(0);
    private volatile String preference = "";

    public ControlLoop(
            HealthMonitor monitor,
            MemberChanges raft,
            MemberService members,
            LeaderTransfers transfers,
            HealthLimits limits,
            Clock clock,
            Threads threads) {
        this.monitor = monitor;
        this.raft = raft;
        this.members = members;
        this.transfers = transfers;
        this.limits = limits;
        this.clock = clock;
        this.threads = threads;
        this.previous = monitor.latest();
        this.leadership = new LeaderPolicy(limits, previous);
    }

    public void start() {
        threads.periodic().add(limits.tick(), Runnable::run, monitor::testEventLoop);
        threads.timer().execute(this::run);
    }

    /** Returns the state of the spares as of the last tick. Thread-safe. */
    public SpareStatus spares() {
        return spareStatus;
    }

    /** Returns why a voter with a higher priority did not lead at the last tick; empty if there is none. Thread-safe. */
    public String preference() {
        return preference;
    }

    private void run() {
        boolean idle = false;
        try {
            idle = tick();
        } finally {
            threads.timer().schedule(idle ? limits.idleTick() : limits.tick(), this::run);
        }
    }

    /** Returns whether this peer is idle. */
    private boolean tick() {
        ClusterHealth health = monitor.observe();
        leadership.decide(health).ifPresent(this::start);
        preference = leadership.explainPreference(health);
        raft.permitHeartbeats(new HeartbeatPermit(
                leadership.firstTerm(), clock.nanoTime() + limits.stall().toNanos()));
        spares.decide(health).ifPresent(members::start);
        spareStatus = spareMonitor.observe(health, spares.obstacle(health));
        monitor.requestReports(health);
        boolean idle = isIdle(health);
        threads.periodic().advance(health.nanos() - previous.nanos(), idle);
        previous = health;
        return idle;
    }

    private void start(LeaderAction action) {
        switch (action) {
            case LeaderAction.Transfer(long successor, String reason) -> {
                raft.transfer(successor, limits.electionTimeout());
                log(LOG::warn, successor, reason);
            }
            case LeaderAction.Prefer(long successor, String reason) -> {
                transfers.prefer(successor);
                log(LOG::info, successor, reason);
            }
            case LeaderAction.StepDown(String reason) -> stepDown(reason);
        }
    }

    private void log(Consumer<String> logger, long successor, String reason) {
        threads.actions()
                .execute(() ->
                        logger.accept("transferring leadership to " + Long.toHexString(successor) + ": " + reason));
    }

    private void stepDown(String reason) {
        if (steppingDown.isDone()) {
            steppingDown = raft.transfer(null, limits.electionTimeout());
            threads.actions().execute(() -> LOG.warn("stepping down: {}", reason));
        }
    }

    /** A step of the wall clock, as after the machine was suspended, counts as activity, because timers may be due. */
    private boolean isIdle(ClusterHealth health) {
        long offsetBefore = clockOffsetMillis;
        clockOffsetMillis = clock.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
        if (!health.local().quiet()
                || health.local().appliedIndex() != previous.local().appliedIndex()
                || leadership.isBehind()
                || Math.abs(clockOffsetMillis - offsetBefore) > CLOCK_STEP_MILLIS) {
            activeNanos = health.nanos();
        }
        return health.nanos() - activeNanos >= IDLE_AFTER.toNanos();
    }
}
