package io.cairn.store.model;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which the cluster's time stood still, because its clocks were behind the time of an earlier entry. Either
 * that entry's time was wrong or the clocks were, so no moment of the period tells which writes came before it.
 *
 * @param stoppedMillis the time that all entries of the period got
 * @param earliestMillis the earliest time that the clocks showed in it
 * @param latestMillis the time of the first entry after it; {@link Long#MAX_VALUE} while there is none
 * @param firstRevision the revision before it
 * @param lastRevision the last revision in it
 */
public record ClockStall(
        long stoppedMillis, long earliestMillis, long latestMillis, long firstRevision, long lastRevision) {
    /** The cluster's time is sampled with a timeout of one second, so a new leader's may be behind by less than this. */
    public static final Duration TOLERANCE = Duration.ofSeconds(2);

    public boolean isOver() {
        return latestMillis != Long.MAX_VALUE;
    }

    public boolean contains(Instant time) {
        return earliestMillis <= time.toEpochMilli() && time.toEpochMilli() < latestMillis;
    }

    /** Explains to an operator why a time is ambiguous, and between which revisions. */
    public String explain(Instant time, long low, long high) {
        return time + " is ambiguous, because a wrong clock made the cluster's time stand still at "
                + Instant.ofEpochMilli(stoppedMillis) + "; the candidates are the revisions " + low + " to " + high;
    }
}
