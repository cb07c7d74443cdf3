package io.cairn.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Creates a test's clusters, kills their processes afterwards, and prints the peers' log files on failure. In a static
 * field, clusters created before the first test are shared by all tests and closed after the last.
 */
public final class Clusters implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final List<Cluster> created = new ArrayList<>();
    private int sharedCount;

    /** Creates a cluster on loopback without starting its peers. */
    public Cluster of(int size, Path directory, String... flags) {
        return register(new Cluster(directory, size, flags));
    }

    public Cluster of(List<ServerAddress> addresses, Path directory, String... flags) {
        return register(new Cluster(directory, addresses, flags));
    }

    private Cluster register(Cluster cluster) {
        created.add(cluster);
        return cluster;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        sharedCount = created.size();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            if (context.getExecutionException().isPresent()) {
                created.forEach(c -> System.err.println(
                        context.getDisplayName() + " failed; the last lines of its peers' logs:\n" + c.tails()));
            }
        } finally {
            closeFrom(sharedCount);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeFrom(0);
    }

    private void closeFrom(int from) {
        List<Cluster> finished = created.subList(from, created.size());
        finished.forEach(Cluster::close);
        finished.clear();
    }
}
