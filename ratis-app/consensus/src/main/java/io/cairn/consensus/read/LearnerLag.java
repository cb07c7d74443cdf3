package io.cairn.consensus.read;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Measures how old the writes are that a learner may lack. It keeps asking the leader for a read index, so the result is an
 * upper bound that needs no synchronized clocks, and grows while the leader is out of reach. Thread-safe.
 */
public final class LearnerLag {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** A learner that is further behind than this many intervals is measured less often. */
    private static final int PROBES_MAX = 64;

    private final LinearizableReads reads;
    private final BooleanSupplier isVoter;
    private final Supplier<Duration> lastEntryAge;
    private final Scheduler scheduler;
    private final Semaphore probes = new Semaphore(PROBES_MAX);

    /** @param lastEntryAge the age of the last applied entry by the wall clock, which stands in until a leader responds */
    public LearnerLag(
            LinearizableReads reads, BooleanSupplier isVoter, Supplier<Duration> lastEntryAge, Scheduler scheduler) {
        this.reads = reads;
        this.isVoter = isVoter;
        this.lastEntryAge = lastEntryAge;
        this.scheduler = scheduler;
    }

    /** Measures until this peer is a voter, which it then remains. */
    public void start() {
        if (isVoter.getAsBoolean()) {
            return;
        }
        scheduler.schedule(INTERVAL, this::start);
        if (probes.tryAcquire()) {
            reads.probe().whenComplete((_, _) -> probes.release());
        }
    }

    /** Returns empty on a voter. */
    public Optional<Duration> get() {
        return isVoter.getAsBoolean()
                ? Optional.empty()
                : Optional.of(reads.age().orElseGet(lastEntryAge));
    }
}
