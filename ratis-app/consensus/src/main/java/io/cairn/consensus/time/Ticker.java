package io.cairn.consensus.time;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.BatchResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Proposes a {@link Tick} when a timer is due and this peer is the leader, because timers fire only when an
 * entry is applied. Thread-safe.
 */
public final class Ticker implements Consensus.Listener, AutoCloseable {
    /**
     * The delay between an applied entry and the check for due timers. All entries that are applied within this time
     * share one check, so that few entries wake the scheduler.
     */
    static final Duration CHECK_DELAY = Duration.ofMillis(10);

    /**
     * The longest wait between checks, since the cluster's time may be corrected during a wait. Also the pause after a
     * tick that failed.
     */
    static final Duration WAIT_MAX = Duration.ofSeconds(1);

    /** How old the time of the last entry may become in an idle cluster. It is far below {@link ClusterClock#SOLE_JUMP_MAX}. */
    static final Duration IDLE_MAX = Duration.ofDays(1);

    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofHours(1);

    private final BooleanSupplier leads;
    private final LongSupplier nextDueMillis;
    private final LongSupplier nowMillis;
    private final Proposals proposals;
    private final Scheduler scheduler;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    private volatile boolean closed;

    // Used by the scheduler's tasks only.
    private Future<?> wakeup = CompletableFuture.completedFuture(null);
    private boolean ticking;

    /**
     * @param nextDueMillis see {@link io.cairn.store.Store#nextDueMillis}
     * @param nowMillis the time that an entry would be applied at
     */
    public Ticker(
            BooleanSupplier leads,
            LongSupplier nextDueMillis,
            LongSupplier nowMillis,
            Proposals proposals,
            Scheduler scheduler) {
        this.leads = leads;
        this.nextDueMillis = nextDueMillis;
        this.nowMillis = nowMillis;
        this.proposals = proposals;
        this.scheduler = scheduler;
    }

    /** Also ticks once per day in an idle cluster, so that a restart after weeks without a write is not taken for a clock jump. */
    public void keepRecent(LongSupplier storedMillis) {
        scheduler.every(IDLE_CHECK_INTERVAL, () -> {
            if (!closed
                    && !ticking
                    && leads.getAsBoolean()
                    && nowMillis.getAsLong() - storedMillis.getAsLong() >= IDLE_MAX.toMillis()) {
                tick();
            }
        });
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        if (nextDueMillis.getAsLong() != Long.MAX_VALUE && !checkScheduled.get() && leads.getAsBoolean()) {
            checkSoon();
        }
    }

    @Override
    public void leadershipChanged() {
        checkSoon();
    }

    private void checkSoon() {
        if (checkScheduled.compareAndSet(false, true)) {
            scheduler.schedule(CHECK_DELAY, () -> {
                checkScheduled.set(false);
                check();
            });
        }
    }

    private void check() {
        wakeup.cancel(false);
        long due = closed || ticking || !leads.getAsBoolean() ? Long.MAX_VALUE : nextDueMillis.getAsLong();
        if (due == Long.MAX_VALUE) {
            return;
        }
        long left = due - nowMillis.getAsLong();
        if (left > 0) {
            checkAfter(Duration.ofMillis(Math.min(left, WAIT_MAX.toMillis())));
        } else {
            tick();
        }
    }

    private void checkAfter(Duration delay) {
        wakeup = scheduler.schedule(delay, this::check);
    }

    private void tick() {
        ticking = true;
        proposals
                .propose(new Tick(), Requester.CLUSTER)
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            ticking = false;
                            checkAfter(failure == null ? CHECK_DELAY : WAIT_MAX);
                        },
                        scheduler);
    }

    @Override
    public void close() {
        closed = true;
    }
}
