package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.fault.Fault;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A cluster reused across runs, which avoids waiting for cold JVMs each time and exposes peers to a series of faults.
 * The first plan determines the peers' flags. One thread controls it, and any thread may abandon it.
 */
final class Testbed implements AutoCloseable {
    /** After this many runs, a new cluster with different flags takes over. */
    private static final int RUNS_MAX = 24;

    private final Plan first;
    private final long rateMin;
    private final ClusterUnderTest cluster;
    private final Path directory;
    private final RunDirectory files;
    private int runs;
    private boolean corrupted;
    private boolean over;

    /**
     * Creates a testbed without starting its cluster.
     *
     * @param first the first run's plan
     * @param rateMin operations per second below which a run is inconclusive
     * @param cluster the cluster in the given directory
     */
    Testbed(Plan first, long rateMin, ClusterUnderTest cluster, Path directory, RunDirectory files) {
        this.first = first;
        this.rateMin = rateMin;
        this.cluster = cluster;
        this.directory = directory;
        this.files = files;
        files.log("flags " + first.flags() + (first.secure() ? ", with TLS and users" : ""));
    }

    /** Returns the first run's seed. */
    long seed() {
        return first.seed();
    }

    Path directory() {
        return directory;
    }

    /** Returns whether the cluster is healthy and suitable for the plan. */
    boolean canRun(Plan plan) {
        return !over
                && !corrupted
                && runs < RUNS_MAX
                // Other faults must run with frequent snapshots, which a cluster with a long Raft log does not take.
                && first.faults().stream().noneMatch(Fault::needsLongRaftLog)
                && plan.peers() == cluster.peers().size()
                && plan.faults().stream().allMatch(fault -> fault.canInject(cluster));
    }

    /** Runs the plan. On a violation, closes the cluster and keeps all its files. */
    Verdict run(Plan plan) throws IOException {
        runs++;
        files.log("seed " + plan.seed() + ": " + plan.faults());
        Run run = new Run(plan, rateMin, cluster, files::log);
        Verdict verdict = run.run();
        corrupted = run.corrupted();
        if (!verdict.violations().isEmpty()) {
            over = true;
            cluster.close();
            files.keep(verdict, run.history());
        }
        return verdict;
    }

    /** Cleans up processes and the network when the harness is terminated. May be called from any thread. */
    void abandon() {
        cluster.close();
    }

    @Override
    public void close() throws IOException {
        if (!over) {
            over = true;
            cluster.close();
            files.remove();
        }
    }
}
