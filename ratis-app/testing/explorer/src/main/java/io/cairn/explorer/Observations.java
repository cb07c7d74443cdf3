package io.cairn.explorer;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The results of one scenario, which are the violated guarantees and the counts of events. Thread-safe. */
final class Observations {
    /**
     * The maximum number of violations to keep. One bug breaks a guarantee again with every message, and the first few
     * violations are enough to diagnose it.
     */
    private static final int VIOLATIONS_MAX = 5;

    private final Set<String> violations = new LinkedHashSet<>();
    private final Map<String, Long> counts = new TreeMap<>();

    synchronized void violation(String description) {
        if (violations.size() < VIOLATIONS_MAX) {
            violations.add(description);
        }
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    void count(String event) {
        count(event, 1);
    }

    synchronized void count(String event, long times) {
        counts.merge(event, times, Long::sum);
    }

    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }
}
