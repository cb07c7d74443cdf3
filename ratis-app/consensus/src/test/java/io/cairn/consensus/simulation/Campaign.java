package io.cairn.consensus.simulation;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Runs a range of seeds on several threads and aggregates the results. */
final class Campaign {
    /** About a minute of work for two cores. */
    private static final int SEEDS_PER_PROGRESS_LINE = 10_000;

    private final long[] totals = new long[Event.values().length];
    private final long[] runsWith = new long[Event.values().length];
    private long runs;
    private long simulatedMicros;
    private long cpuNanos;

    /** The result of the lowest seed that failed. */
    private volatile Simulation.Result failure;

    private Campaign() {}

    /** Stops early at a failure. */
    static Campaign run(long firstSeed, long seeds, int threads) throws InterruptedException, ExecutionException {
        Campaign campaign = new Campaign();
        AtomicLong next = new AtomicLong(firstSeed);
        // Dedicated threads also have short stacks, which makes the exceptions of failed futures cheaper.
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            Callable<Object> worker = Executors.callable(() -> campaign.work(next, firstSeed + seeds));
            for (Future<?> finished : pool.invokeAll(Collections.nCopies(threads, worker))) {
                finished.get();
            }
        } finally {
            pool.shutdownNow();
        }
        return campaign;
    }

    private void work(AtomicLong next, long end) {
        ThreadMXBean cpu = ManagementFactory.getThreadMXBean();
        long seed;
        while (failure == null && !Thread.interrupted() && (seed = next.getAndIncrement()) < end) {
            long before = cpu.getCurrentThreadCpuTime();
            Simulation.Result result = Simulation.run(seed, null);
            add(result, cpu.getCurrentThreadCpuTime() - before);
        }
    }

    private synchronized void add(Simulation.Result result, long nanos) {
        if (++runs % SEEDS_PER_PROGRESS_LINE == 0) {
            System.out.println(runs + " seeds have run");
        }
        cpuNanos += nanos;
        simulatedMicros += result.micros();
        for (int event = 0; event < totals.length; event++) {
            totals[event] += result.counts()[event];
            runsWith[event] += Long.signum(result.counts()[event]);
        }
        if (result.violated() != null && (failure == null || result.seed() < failure.seed())) {
            failure = result;
        }
    }

    /** Null if all seeds passed. */
    Simulation.Result failure() {
        return failure;
    }

    /** The share of runs in which the event occurred. */
    double share(Event event) {
        return (double) runsWith[event.ordinal()] / runs;
    }

    String report() {
        StringBuilder report =
                new StringBuilder("%d seeds, %.1f simulated seconds each, %.0f seeds per minute of CPU time%n"
                        .formatted(runs, simulatedMicros / 1e6 / runs, runs * 60e9 / cpuNanos));
        for (Event event : Event.values()) {
            report.append("%-28s %8.2f per seed, in %5.1f%% of seeds%n"
                    .formatted(event, (double) totals[event.ordinal()] / runs, 100 * share(event)));
        }
        return report.toString();
    }
}
