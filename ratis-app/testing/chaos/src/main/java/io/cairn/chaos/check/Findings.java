package io.cairn.chaos.check;

import io.cairn.chaos.history.Fact;
import java.util.ArrayList;
import java.util.List;

/** Collects violations of one guarantee, up to a limit, because one bug often causes thousands. */
final class Findings {
    /** More violations of the same kind would just be noise. */
    private static final int MOST = 50;

    private final String promise;
    private final List<Violation> found = new ArrayList<>();

    Findings(String promise) {
        this.promise = promise;
    }

    void add(String what, Fact... facts) {
        if (found.size() < MOST) {
            found.add(new Violation(promise, what, List.of(facts)));
        }
    }

    List<Violation> all() {
        return List.copyOf(found);
    }
}
