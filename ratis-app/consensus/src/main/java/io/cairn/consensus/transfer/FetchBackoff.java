package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Spaces out the attempts to fetch a snapshot while they fail. The leader repeats its request ten times per second, but
 * a source with corrupt data or a link that drops large frames does not recover that quickly. One thread records
 * attempts, and any thread may call {@link #lastingFailure}.
 */
final class FetchBackoff {
    /**
     * The delay after the first failure. A single failure is usually a restart or an election, so the first retry is
     * quick.
     */
    private static final Duration DELAY_MIN = Duration.ofMillis(250);

    /**
     * The longest delay between attempts. It is well below {@link TransferLimits#HOLD_IDLE_MAX}, so that the leader
     * retains its Raft log between attempts.
     */
    private static final Duration DELAY_MAX = Duration.ofSeconds(10);

    /** The failures are reported to operators once this many attempts in a row have failed. */
    private static final int FAILURES_REPORTED = 3;

    private record Failures(long leader, int count, long lastNanos, String reason) {}

    private final Clock clock;
    private volatile @Nullable Failures failures;

    FetchBackoff(Clock clock) {
        this.clock = clock;
    }

    /**
     * Records a request from a leader. Resets the backoff if the failures occurred under another leader, which has
     * other snapshots, or during an earlier catch-up.
     */
    void requested(long leader) {
        Failures last = failures;
        if (last != null && (last.leader != leader || since(last).compareTo(DELAY_MAX) > 0)) {
            failures = null;
        }
    }

    /** Returns whether the next attempt must still wait. */
    boolean isWaiting() {
        Failures last = failures;
        return last != null && since(last).compareTo(Backoff.delay(DELAY_MIN, DELAY_MAX, last.count)) < 0;
    }

    void failed(long leader, String reason) {
        Failures last = failures;

        failures = new Failures(leader, last == null ? 1 : last.count + 1, clock.nanoTime(), reason);
    }

    void succeeded() {
        failures = null;
    }

    /**
     * Returns a description of repeated failures, as a clause that follows the peer's name, or an empty string if there
     * have been too few to report.
     */
    String lastingFailure() {
        Failures last = failures;
        return last == null || last.count < FAILURES_REPORTED
                ? ""
                : "has failed " + last.count + " times in a row to fetch a snapshot: " + last.reason;
    }

    private Duration since(Failures last) {
        return Duration.ofNanos(clock.nanoTime() - last.lastNanos);
    }
}
