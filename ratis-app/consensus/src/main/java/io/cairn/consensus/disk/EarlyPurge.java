package io.cairn.consensus.disk;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Frees disk space by taking a snapshot and purging the Raft log ahead of schedule. Not thread-safe. */
public final class EarlyPurge {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyPurge.class);

    /** Minimum interval between snapshots while the disk level does not worsen. */
    private static final Duration INTERVAL = Duration.ofSeconds(15);

    private final Supplier<CompletableFuture<?>> snapshotAndPurge;
    private final LongSupplier applied;
    private final Clock clock;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private long lastIndex = -1;
    private long nextNanos;

    /**
     * @param applied the index of the last entry that changed the state. A snapshot frees space only if this index has
     *     advanced
     */
    public EarlyPurge(Supplier<CompletableFuture<?>> snapshotAndPurge, LongSupplier applied, Clock clock) {
        this.snapshotAndPurge = snapshotAndPurge;
        this.applied = applied;
        this.clock = clock;
        this.nextNanos = clock.nanoTime();
    }

    /** Lifts the minimum interval for the next request. */
    void expedite() {
        nextNanos = clock.nanoTime();
    }

    void request() {
        long index = applied.getAsLong();
        if (!last.isDone() || clock.nanoTime() - nextNanos < 0) {
            return;
        }
        if (index == lastIndex && !last.isCompletedExceptionally()) {
            return;
        }
        lastIndex = index;
        nextNanos = clock.nanoTime() + INTERVAL.toNanos();
        last = snapshotAndPurge.get().whenComplete((result, failure) -> {
            if (failure != null) {
                LOG.warn("could not take a snapshot to free disk space: {}", failure.toString());
            }
        });
    }
}
