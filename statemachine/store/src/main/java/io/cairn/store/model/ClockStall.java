package io.cairn.store.model;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which the cluster time did not advance, because the peers' clocks were behind the time of an earlier
 * entry. For example, if a leader whose clock is an hour ahead writes an entry, the cluster time stays at that entry's
 * time until the correct clocks reach it. Cairn cannot know which clock was wrong, so it cannot determine which writes
 * precede a given time in the period.
 *
 * @param stoppedMillis the time that was assigned to all entries of the period
 * @param earliestMillis the earliest time that the clocks showed during the period
 * @param latestMillis the time of the first entry after the period, or {@link Long#MAX_VALUE} while the stall is
 *     ongoing
 * @param firstRevision the revision before the period
 * @param lastRevision the last revision in the period
 */
public record ClockStall(
        long stoppedMillis, long earliestMillis, long latestMillis, long firstRevision, long lastRevision) {
    /**
     * How far the clocks may be behind before a stall is recorded. A clock sample can be up to one second old when it
     * arrives, so a new leader's time can be that far behind even if all clocks are correct.
     */
    public static final Duration TOLERANCE = Duration.ofSeconds(2);

    public boolean isOver() {
        return latestMillis != Long.MAX_VALUE;
    }

    public boolean contains(Instant time) {
        return earliestMillis <= time.toEpochMilli() && time.toEpochMilli() < latestMillis;
    }

    /** Returns a message for an operator that explains why a time is ambiguous, and names the candidate revisions. */
    public String explain(Instant time, long low, long high) {
        return time + " is ambiguous, because a wrong clock stalled the cluster time at "
                + Instant.ofEpochMilli(stoppedMillis) + "; the candidates are the revisions " + low + " to " + high;
    }
}
