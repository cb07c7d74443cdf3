package io.cairn.chaos.check;

import io.cairn.chaos.history.HistoryEntry;
import java.util.ArrayList;
import java.util.List;

/** Collects violations of one guarantee, up to a limit, because one bug often causes thousands. */
final class Findings {
    /** The maximum number of violations to keep. More violations of the same kind would only be noise. */
    private static final int VIOLATIONS_MAX = 50;

    private final String guarantee;
    private final List<Violation> found = new ArrayList<>();

    Findings(String guarantee) {
        this.guarantee = guarantee;
    }

    void add(String what, HistoryEntry... entries) {
        if (found.size() < VIOLATIONS_MAX) {
            found.add(new Violation(guarantee, what, List.of(entries)));
        }
    }

    List<Violation> all() {
        return List.copyOf(found);
    }
}
