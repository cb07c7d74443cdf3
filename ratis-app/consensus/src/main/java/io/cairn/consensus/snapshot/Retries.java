package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.SnapshotFailure;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Paces the attempts after a snapshot or a purge has failed. One thread records them, and any thread may read the failure. */
final class Retries {
    /** The first retry is immediate. Later ones wait this long, because an attempt can take as long as a snapshot. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Clock clock;
    private volatile @Nullable SnapshotFailure lasting;
    private boolean failed;
    private long failedNanos;

    Retries(Clock clock) {
        this.clock = clock;
    }

    void failed(Throwable error) {
        lasting = failed ? SnapshotFailure.of(error) : null;
        failed = true;
        failedNanos = clock.nanoTime();
    }

    void succeeded() {
        failed = false;
        lasting = null;
    }

    boolean isPending() {
        return failed;
    }

    boolean mustWait() {
        return lasting != null && clock.nanoTime() - failedNanos < INTERVAL.toNanos();
    }

    /** Returns the last error if at least two attempts in a row have failed. */
    Optional<SnapshotFailure> lasting() {
        return Optional.ofNullable(lasting);
    }
}
