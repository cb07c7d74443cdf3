package io.cairn.consensus.recovery;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays opening the client port at startup. Clients must not see state older than what was acknowledged before, so the
 * peer first gets the leader's commit index and applies up to it, and then follows the leader until its lag is small. The
 * exception is a peer that neither reaches a majority nor hears from a leader that it can call. Such a peer serves the
 * state that it had before it stopped. Blocks.
 */
public final class StartupBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(StartupBarrier.class);

    /** How long to wait for a majority. The same as in etcd, and enough for an election and another peer's startup. */
    static final Duration ALONE_AFTER = Duration.ofSeconds(5);

    /**
     * How long to wait for a leader that this peer hears but has never been able to call. An overloaded leader responds
     * sooner. A leader that has moved to another address never responds, and the operator needs the client port to
     * correct that.
     */
    private static final Duration UNCALLABLE_LEADER_MAX = Duration.ofSeconds(30);

    /**
     * How long to wait for one response, which may have been lost. The timeout allows for the leader's confirmation
     * round.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** A peer that applies a new commit index within this time is close enough to the leader to serve clients. */
    private static final Duration LAG_MAX = Duration.ofSeconds(1);

    /** The wait for such a small lag ends after this time, or after as long as the catch-up took, if that is longer. */
    private static final Duration LAG_TIMEOUT_MIN = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final Supplier<CompletableFuture<Long>> committed;
    private final Supplier<CompletableFuture<Boolean>> reachesMajority;
    private final BooleanSupplier hearsLeader;
    private final LongSupplier applied;
    private final Clock clock;

    /**
     * @param committed requests an index that covers every write acknowledged so far
     * @param reachesMajority probes whether a majority responds
     * @param hearsLeader whether a leader has recently contacted this peer. That counts as reaching a majority, because a
     *     leader without one steps down, and because probes can time out on an overloaded machine
     * @param applied last index applied here
     */
    public StartupBarrier(
            Supplier<CompletableFuture<Long>> committed,
            Supplier<CompletableFuture<Boolean>> reachesMajority,
            BooleanSupplier hearsLeader,
            LongSupplier applied,
            Clock clock) {
        this.committed = committed;
        this.reachesMajority = reachesMajority;
        this.hearsLeader = hearsLeader;
        this.applied = applied;
        this.clock = clock;
    }

    /**
     * Returns true once this peer has caught up, or false if no majority was reachable for several seconds.
     *
     * @param storedCommit this peer's commit index before it stopped; entries up to it are applied in either case
     * @param awaitsOperator whether this peer cannot apply its next entry without an operator, who needs the client
     *     port; this method then returns false
     */
    public boolean await(long storedCommit, BooleanSupplier awaitsOperator) throws InterruptedException {
        long began = clock.nanoTime();
        boolean caughtUp = awaitFirstIndex(storedCommit, awaitsOperator);
        Duration took = since(began);
        if (caughtUp && took.compareTo(LAG_MAX) > 0) {
            awaitSmallLag(Collections.max(List.of(took, LAG_TIMEOUT_MIN)), awaitsOperator);
        }
        return caughtUp;
    }

    /**
     * Waits for the entries that were committed during the catch-up, because requests would time out behind them. This
     * is not needed for safety, so a peer that cannot keep up with the writes, or that loses its leader, still serves.
     */
    private void awaitSmallLag(Duration timeout, BooleanSupplier awaitsOperator) throws InterruptedException {
        long began = clock.nanoTime();
        long answered = began;
        LogInterval logInterval = LogInterval.delayed(clock);
        while (since(began).compareTo(timeout) < 0
                && since(answered).compareTo(ALONE_AFTER) < 0
                && !awaitsOperator.getAsBoolean()) {
            Long index = resultOrNull(committed.get());
            if (index == null) {
                clock.sleep(POLL_INTERVAL);
            } else if (isAppliedSoon(index)) {
                return;
            } else {
                answered = clock.nanoTime();
                logProgress(logInterval, index);
            }
        }
    }

    private boolean isAppliedSoon(long index) throws InterruptedException {
        long began = clock.nanoTime();
        while (applied.getAsLong() < index && since(began).compareTo(LAG_MAX) < 0) {
            clock.sleep(POLL_INTERVAL);
        }
        return applied.getAsLong() >= index;
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }

    private void logProgress(LogInterval interval, @Nullable Long target) {
        if (interval.tryAcquire()) {
            LOG.info("catching up: applied {} of {}", applied.getAsLong(), target == null ? "unknown" : target);
        }
    }

    private boolean awaitFirstIndex(long storedCommit, BooleanSupplier awaitsOperator) throws InterruptedException {
        Long target = null;
        long now = clock.nanoTime();
        long began = now;
        long reached = now;
        long nextProbe = now + PROBE_INTERVAL.toNanos();
        LogInterval logInterval = LogInterval.delayed(clock);
        while (true) {
            target = target == null ? resultOrNull(committed.get()) : target;
            if (target != null && applied.getAsLong() >= Math.max(target, storedCommit)) {
                return true;
            }
            if (awaitsOperator.getAsBoolean()) {
                return false;
            }
            now = clock.nanoTime();
            if (now - nextProbe >= 0) {
                if (findsMajority(target != null || now - began < UNCALLABLE_LEADER_MAX.toNanos())) {
                    target = lowerTarget(target);
                    reached = clock.nanoTime();
                } else if (now - reached >= ALONE_AFTER.toNanos() && applied.getAsLong() >= storedCommit) {
                    // The check uses the time from before the probe, so that a pause of this host during the probe does
                    // not count as time without a majority.
                    return false;
                }
                nextProbe = clock.nanoTime() + PROBE_INTERVAL.toNanos();
            }
            logProgress(logInterval, target);
            clock.sleep(POLL_INTERVAL);
        }
    }

    /**
     * Returns whether a majority is reachable. A failing probe takes a long time, so contact with the leader is checked
     * both before and after the probe.
     *
     * @param leaderCounts whether hearing a leader is enough
     */
    private boolean findsMajority(boolean leaderCounts) throws InterruptedException {
        return leaderCounts && hearsLeader.getAsBoolean()
                || Boolean.TRUE.equals(resultOrNull(reachesMajority.get()))
                || leaderCounts && hearsLeader.getAsBoolean();
    }

    /**
     * Lowers the target if a newer read index is lower. A read index may include entries that are lost with their
     * leader, and an idle cluster would then never reach it.
     */
    private @Nullable Long lowerTarget(@Nullable Long target) throws InterruptedException {
        if (target == null) {
            return null;
        }
        return Math.min(target, Objects.requireNonNullElse(resultOrNull(committed.get()), target));
    }

    /** Returns the result of the request, or null after a failure or a timeout. A retry may find another leader. */
    private static <T> @Nullable T resultOrNull(CompletableFuture<T> request) throws InterruptedException {
        try {
            return request.get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("no response yet: {}", e.toString());
            return null;
        }
    }
}
