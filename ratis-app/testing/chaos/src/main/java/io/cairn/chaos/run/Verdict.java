package io.cairn.chaos.run;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The result of one run.
 *
 * @param plan the run's plan
 * @param finished whether the run completed, with its faults injected and everything checked
 * @param operations the number of acknowledged operations
 * @param entries the number of history entries
 * @param violations descriptions, each prefixed with the guarantee's name and a colon, or empty if there were none
 * @param inconclusive why the run is inconclusive, or empty if it is conclusive
 * @param reached the crash points at which peers exited
 */
record Verdict(
        Plan plan,
        boolean finished,
        long operations,
        long entries,
        List<String> violations,
        String inconclusive,
        List<String> reached,
        Duration took) {
    /** The prefix for timeouts. */
    static final String LATE = "liveness: ";

    /** The prefix for failures of the harness itself. */
    static final String HARNESS = "harness: ";

    Verdict {
        violations = List.copyOf(violations);
        reached = List.copyOf(reached);
    }

    /** Returns the violated guarantees, excluding those that a slow machine alone could break. */
    Set<String> broken() {
        return violations.stream()
                .filter(violation -> !violation.startsWith(LATE) && !violation.startsWith(HARNESS))
                .map(violation -> violation.substring(0, violation.indexOf(':')))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean clean() {
        return violations.isEmpty() && inconclusive.isEmpty();
    }
}
