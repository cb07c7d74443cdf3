package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.FaultException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Bounds the time that a restart spends on replay. The store has no write-ahead log of its own, so after a crash it
 * applies everything since its last flush again. A flush is much cheaper than a snapshot, and does not affect the Raft
 * log. Confined to its scheduler.
 */
final class Flusher {
    /** A busy peer flushes once the entries since its last flush would take this long to replay. */
    static final Duration BUSY_REPLAY_MAX = Duration.ofSeconds(1);

    /**
     * An idle peer flushes once the entries since its last idle flush would take this long to replay. Without this
     * minimum, a trickle of writes would leave a set of files for each write.
     */
    static final Duration IDLE_REPLAY_MAX = Duration.ofMillis(50);

    /** The interval between checks. A peer counts as idle if it has applied no entry for a whole interval. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final ReplicatedState store;
    private final Supplier<Duration> replayTime;
    private final BooleanSupplier hasSpace;
    private final FailStop failStop;
    private Duration atLastFlush = Duration.ZERO;
    private Duration atLastIdleFlush = Duration.ZERO;
    private Duration atLastPoll = Duration.ZERO;

    /**
     * @param replayTime the time that it would take to replay all entries that this process has applied
     * @param hasSpace whether the disk has room for a flush. A failed flush stops the peer, and a shorter replay is not
     *     worth that risk.
     */
    Flusher(ReplicatedState store, Supplier<Duration> replayTime, BooleanSupplier hasSpace, FailStop failStop) {
        this.store = store;
        this.replayTime = replayTime;
        this.hasSpace = hasSpace;
        this.failStop = failStop;
    }

    void start(Scheduler scheduler) {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        Duration now = replayTime.get();
        boolean idle = now.equals(atLastPoll);
        atLastPoll = now;
        boolean due = idle
                ? now.minus(atLastIdleFlush).compareTo(IDLE_REPLAY_MAX) >= 0
                : now.minus(atLastFlush).compareTo(BUSY_REPLAY_MAX) >= 0;
        try {
            if (due && hasSpace.getAsBoolean() && store.requestFlush()) {
                atLastFlush = now;
                atLastIdleFlush = idle ? now : atLastIdleFlush;
            }
        } catch (FaultException fault) {
            failStop.stop("flushing the store", fault);
        }
    }
}
