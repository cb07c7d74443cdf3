package io.cairn.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs a range of seeds on all cores. */
final class Campaign {
    private final Map<String, Long> runsWith = new TreeMap<>();
    private final List<Simulation.Result> failures = new ArrayList<>();
    private long runs;

    /** Stops early once a violation matches. */
    static Campaign run(long first, long count, Predicate<Violation> stops) {
        Campaign campaign = new Campaign();
        AtomicLong next = new AtomicLong(first);
        Runnable work = () -> {
            for (long seed = next.getAndIncrement(); seed < first + count; seed = next.getAndIncrement()) {
                Simulation.Result result = Simulation.run(Script.generate(seed), false);
                campaign.add(result);
                if (result.violation() != null && stops.test(result.violation())) {
                    next.set(first + count);
                }
            }
        };
        int threads = Runtime.getRuntime().availableProcessors();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            Stream.generate(() -> CompletableFuture.runAsync(work, pool))
                    .limit(threads)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return campaign;
    }

    private synchronized void add(Simulation.Result result) {
        if (++runs % 5000 == 0) {
            System.out.println(runs + " seeds have run");
        }
        result.events().forEach(event -> runsWith.merge(event, 1L, Long::sum));
        if (result.violation() != null) {
            failures.add(result);
        }
    }

    synchronized List<Simulation.Result> failures() {
        return failures.stream()
                .sorted(Comparator.comparingLong(failure -> failure.script().seed()))
                .toList();
    }

    /** Returns the share of the runs in which an event has occurred. */
    synchronized double share(String event) {
        return (double) runsWith.getOrDefault(event, 0L) / runs;
    }

    /** Shrinks the script of a failure, and describes its run. */
    static String explain(Simulation.Result failure) {
        Script shortest = failure.script().shrink(script -> {
            Violation found = Simulation.run(script, false).violation();
            return found != null && found.check == failure.violation().check;
        });
        Simulation.Result traced = Simulation.run(shortest, true);
        return traced.violation() + "\nAdd this line to regressions.txt: " + shortest + "\n"
                + String.join("\n", traced.trace());
    }
}
