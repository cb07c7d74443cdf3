package io.cairn.consensus;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The state of the spares, as one peer has observed it. The peer measures the durations itself, so they begin no
 * earlier than its startup. Only the leader reports them.
 *
 * @param spares the number of spares
 * @param lastUsedAge the time since the last spare replaced a voter; empty if there has been a spare since then
 * @param takeoverDue how long a takeover has been due; zero if none is
 * @param takeoverObstacle why that takeover has not happened; empty if none is due
 * @param maintenance how long each member has been under maintenance, by member ID
 */
public record SpareStatus(
        int spares,
        Optional<Duration> lastUsedAge,
        Duration takeoverDue,
        String takeoverObstacle,
        Map<Long, Duration> maintenance) {
    public static SpareStatus of(int spares) {
        return new SpareStatus(spares, Optional.empty(), Duration.ZERO, "", Map.of());
    }
}
