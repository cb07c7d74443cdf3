package io.cairn.server.integrity;

import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.CheckStatus;
import java.time.Duration;

/**
 * Decides when a check begins. The times of earlier checks are replicated, so restarts and elections neither repeat nor
 * postpone a check. Not thread-safe.
 */
final class CheckSchedule {
    /**
     * The delay before a cluster's first check, so that no check runs while it is being set up, restored or upgraded.
     */
    static final Duration FIRST_DELAY = Duration.ofMinutes(10);

    /**
     * The delay before an incomplete check is repeated. It doubles with each further incomplete check, up to the check
     * interval.
     */
    static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /**
     * The delay before a check that confirms a copied snapshot. It lets the peer catch up before all members read all
     * their data.
     */
    static final Duration COPY_DELAY = Duration.ofMinutes(1);

    private final CorruptionChecks settings;
    private final Clock clock;
    private final long startedAt;
    private long checkedCompaction;
    private long copiedIndex;
    private long copiedAt;

    CheckSchedule(CorruptionChecks settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        this.startedAt = clock.nanoTime();
    }

    /**
     * Returns whether a check should begin as soon as the newest check has finished.
     *
     * @param nowMillis the cluster's time
     * @param allRespond whether all members respond, so that a check could complete now. If not, an incomplete check is
     *     not repeated early.
     */
    boolean isDue(CheckStatus status, long compactedRevision, long nowMillis, boolean allRespond) {
        Duration since = status.index() == 0
                ? Duration.ofNanos(clock.nanoTime() - startedAt)
                : Duration.ofMillis(nowMillis - status.begunMillis());
        if (compactedRevision > checkedCompaction && hasPassed(settings.compactionInterval(), since)) {
            return true;
        }
        if (settings.interval().isZero()) {
            return false;
        }
        if (status.index() == 0) {
            return hasPassed(settings.interval(), since) || hasPassed(FIRST_DELAY, since);
        }
        return hasPassed(settings.interval(), since)
                || (!status.isComplete() && allRespond && hasPassed(retryDelay(status), since));
    }

    /**
     * Returns whether this peer should begin a check because no check has confirmed the snapshot that it copied. If a
     * check after the copy is incomplete, the leader repeats it instead.
     *
     * @param index the last Raft log index in the copied snapshot; 0 if there is no unconfirmed copy
     */
    boolean isDueForCopy(CheckStatus status, long index) {
        if (index != copiedIndex) {
            copiedIndex = index;
            copiedAt = clock.nanoTime();
        }
        return index > 0
                && (status.index() <= index || status.isComplete())
                && !settings.interval().isZero()
                && clock.nanoTime() - copiedAt >= COPY_DELAY.toNanos();
    }

    void begunForCopy() {
        copiedAt = clock.nanoTime();
    }

    private Duration retryDelay(CheckStatus status) {
        return Backoff.delay(RETRY_DELAY, settings.interval(), status.incomplete());
    }

    /** Returns whether the interval has elapsed. A zero interval never elapses. */
    private static boolean hasPassed(Duration interval, Duration since) {
        return !interval.isZero() && since.compareTo(interval) >= 0;
    }

    void begun(long compactedRevision) {
        checkedCompaction = compactedRevision;
    }
}
