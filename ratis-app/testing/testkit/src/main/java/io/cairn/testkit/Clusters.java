package io.cairn.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Creates a test's clusters, kills their processes afterwards, and prints the peers' logs on failure. In a static
 * field, clusters created before the first test are shared by all tests and closed after the last.
 */
public final class Clusters implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final List<Cluster> made = new ArrayList<>();
    private int forAll;

    /** Peers on loopback; not started yet. */
    public Cluster of(int size, Path directory, String... flags) {
        return keep(new Cluster(directory, size, flags));
    }

    public Cluster of(List<Place> places, Path directory, String... flags) {
        return keep(new Cluster(directory, places, flags));
    }

    private Cluster keep(Cluster cluster) {
        made.add(cluster);
        return cluster;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        forAll = made.size();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            if (context.getExecutionException().isPresent()) {
                made.forEach(c -> System.err.println(
                        context.getDisplayName() + " failed; what its peers said last:\n" + c.tails()));
            }
        } finally {
            end(forAll);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(0);
    }

    private void end(int from) {
        List<Cluster> over = made.subList(from, made.size());
        over.forEach(Cluster::close);
        over.clear();
    }
}
