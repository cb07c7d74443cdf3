package io.cairn.chaos.run;

import io.cairn.chaos.check.Checks;
import io.cairn.chaos.check.Checks.Bounds;
import io.cairn.chaos.check.Violation;
import io.cairn.chaos.history.History;
import io.cairn.chaos.load.Workload;
import java.time.Duration;
import java.util.List;

/** The guarantees that a run's history is checked against. */
final class Guarantees {
    /** The size limit of the Raft log. It must match the flag that {@link Plan} gives the peers. */
    private static final long LOG_BYTES = 64L << 20;

    /**
     * The time limit for recovery after healing. It allows for elections, snapshot installs and cold JVMs on a loaded
     * machine.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(120);

    /**
     * How long a lease may outlive its TTL. A new leader resets every lease to its full TTL, and the lessor may have to
     * wait for a majority.
     */
    private static final Duration LEASE_GRACE = Duration.ofSeconds(30);

    private Guarantees() {}

    /**
     * Returns the violations, a few lines each.
     *
     * @param finished whether the run completed. Most guarantees can be checked only on a complete history.
     */
    static List<String> broken(History history, boolean finished) {
        Bounds bounds = new Bounds(LOG_BYTES, RECOVERY, LEASE_GRACE, Workload.registers());
        List<Violation> found = finished ? Checks.check(history, bounds) : Checks.checkUnfinished(history, bounds);
        return found.stream().map(Object::toString).toList();
    }
}
