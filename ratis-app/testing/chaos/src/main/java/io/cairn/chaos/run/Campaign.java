package io.cairn.chaos.run;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A series of runs on unmutated peers, some sharing a cluster, and their results. Not thread-safe. */
final class Campaign {
    private final Options options;
    private final TestEnvironment environment;
    private final PrintStream out;
    private final Totals totals = new Totals();
    private @Nullable Testbed testbed;

    Campaign(Options options, TestEnvironment environment, PrintStream out) {
        this.options = options;
        this.environment = environment;
        this.out = out;
    }

    /** Returns true if enough runs were conclusive and none failed. Failures of etcd do not count. */
    boolean run() throws IOException {
        long deadline = System.nanoTime() + options.length().toNanos();
        for (int i = 0; i < options.runs() && System.nanoTime() - deadline < 0; i++) {
            Plan plan = environment.plan(options.seed() + i, options.faults());
            Testbed current = testbedFor(plan);
            Verdict verdict = current.run(plan);
            totals.count(verdict);
            report(verdict, current);
        }
        closeTestbed();
        totals.summary().forEach(out::println);
        return totals.isConclusive() && (!totals.anyFailed() || options.system() == SystemUnderTest.ETCD);
    }

    private Testbed testbedFor(Plan plan) throws IOException {
        Testbed current = testbed;
        if (current == null || !current.canRun(plan)) {
            closeTestbed();
            Path directory = options.directory().resolve("run-" + plan.seed());
            RunDirectory.setAside(directory);
            current = environment.createTestbed(plan, List.of(), directory);
            testbed = current;
        }
        return current;
    }

    private void closeTestbed() throws IOException {
        if (testbed != null) {
            testbed.close();
        }
    }

    private void report(Verdict verdict, Testbed current) {
        List<String> lines = new ArrayList<>();
        String what = !verdict.violations().isEmpty()
                ? "FAILED"
                : verdict.inconclusive().isEmpty() ? "clean" : "inconclusive";
        lines.add(String.format(
                "%-12s seed %d  %s  %d operations, %d history entries, %.1f s",
                what,
                verdict.plan().seed(),
                String.join(" + ", verdict.plan().kinds()),
                verdict.operations(),
                verdict.entries(),
                verdict.took().toMillis() / 1e3));
        if (!verdict.inconclusive().isEmpty()) {
            lines.add("       " + verdict.inconclusive());
        }
        verdict.violations().stream().limit(20).forEach(violation -> lines.add("       " + violation));
        if (!verdict.violations().isEmpty()) {
            lines.add("       kept: " + current.directory()
                    + " (timeline.html, history.jsonl, the peers' data and logs)");
            lines.add("       repeat: "
                    + options.commandToRepeat(current.seed(), verdict.plan().seed()));
        }
        lines.forEach(out::println);
        out.flush();
    }

    /** The totals of the runs on unmutated peers. */
    static final class Totals {
        /**
         * The highest percentage of inconclusive runs that is tolerated. A slow machine causes some inconclusive runs,
         * but above this percentage the results are meaningless.
         */
        private static final int INCONCLUSIVE_PERCENT_MAX = 75;

        private final Map<String, Integer> injected = new TreeMap<>();
        private final Map<String, Integer> reached = new TreeMap<>();
        private int runs;
        private int inconclusiveRuns;
        private int failures;
        private int streak;
        private int longestStreak;
        private long operations;
        private long entries;

        /** Returns a summary of one or two lines. */
        List<String> summary() {
            List<String> lines = new ArrayList<>();
            lines.add(String.format(
                    "%d runs, %d failed, %d inconclusive, at most %d clean runs in a row; %d operations and %d history"
                            + " entries checked; faults %s",
                    runs, failures, inconclusiveRuns, longestStreak, operations, entries, injected));
            if (!reached.isEmpty()) {
                lines.add("peers crashed at " + reached.size() + " crash points: " + reached);
            }
            return lines;
        }

        /**
         * Adds a run to the totals. The faults and operations of an unfinished run are omitted, because it is unclear
         * what was injected and little was checked.
         */
        void count(Verdict verdict) {
            runs++;
            if (verdict.finished()) {
                operations += verdict.operations();
                entries += verdict.entries();
                verdict.plan().kinds().forEach(kind -> injected.merge(kind, 1, Integer::sum));
            }
            if (verdict.clean()) {
                streak++;
                longestStreak = Math.max(longestStreak, streak);
            } else if (!verdict.violations().isEmpty()) {
                streak = 0;
            }
            verdict.reached().forEach(step -> reached.merge(step, 1, Integer::sum));
            inconclusiveRuns += verdict.inconclusive().isEmpty() ? 0 : 1;
            failures += verdict.violations().isEmpty() ? 0 : 1;
        }

        boolean anyFailed() {
            return failures > 0;
        }

        /** Returns whether enough runs were conclusive. */
        boolean isConclusive() {
            return inconclusiveRuns * 100 <= runs * INCONCLUSIVE_PERCENT_MAX;
        }
    }
}
