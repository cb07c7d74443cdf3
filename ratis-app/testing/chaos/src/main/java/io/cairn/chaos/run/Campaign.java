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
    private final Stage stage;
    private final PrintStream out;
    private final Score score = new Score();
    private @Nullable Testbed testbed;

    Campaign(Options options, Stage stage, PrintStream out) {
        this.options = options;
        this.stage = stage;
        this.out = out;
    }

    /** Returns true if enough runs were conclusive and none failed. Failures of etcd do not count. */
    boolean play() throws IOException {
        long deadline = System.nanoTime() + options.length().toNanos();
        for (int i = 0; i < options.runs() && System.nanoTime() - deadline < 0; i++) {
            Plan plan = stage.plan(options.seed() + i, options.faults());
            Testbed there = suiting(plan);
            Verdict verdict = there.play(plan);
            score.count(verdict);
            say(verdict, there);
        }
        leave();
        score.summary().forEach(out::println);
        return score.saysEnough() && (!score.anyFailed() || options.system() == Subject.ETCD);
    }

    private Testbed suiting(Plan plan) throws IOException {
        Testbed there = testbed;
        if (there == null || !there.suits(plan)) {
            leave();
            Path directory = options.directory().resolve("run-" + plan.seed());
            RunDirectory.setAside(directory);
            there = stage.found(plan, List.of(), directory);
            testbed = there;
        }
        return there;
    }

    private void leave() throws IOException {
        if (testbed != null) {
            testbed.close();
        }
    }

    private void say(Verdict verdict, Testbed there) {
        List<String> lines = new ArrayList<>();
        String what =
                !verdict.violations().isEmpty() ? "FAILED" : verdict.voided().isEmpty() ? "clean" : "void";
        lines.add(String.format(
                "%-6s seed %d  %s  %d operations, %d facts, %.1f s",
                what,
                verdict.plan().seed(),
                String.join(" + ", verdict.plan().kinds()),
                verdict.operations(),
                verdict.facts(),
                verdict.took().toMillis() / 1e3));
        if (!verdict.voided().isEmpty()) {
            lines.add("       " + verdict.voided());
        }
        verdict.violations().stream().limit(20).forEach(violation -> lines.add("       " + violation));
        if (!verdict.violations().isEmpty()) {
            lines.add(
                    "       kept: " + there.directory() + " (timeline.html, history.jsonl, the peers' data and logs)");
            lines.add("       again: "
                    + options.again(there.seed(), verdict.plan().seed()));
        }
        lines.forEach(out::println);
        out.flush();
    }

    /** The totals of the runs on unmutated peers. */
    static final class Score {
        /** Occasional void runs caused by the machine are tolerated; above this share, the results mean nothing. */
        private static final int VOID_PERCENT_MAX = 75;

        private final Map<String, Integer> struck = new TreeMap<>();
        private final Map<String, Integer> reached = new TreeMap<>();
        private int runs;
        private int voids;
        private int failures;
        private int row;
        private int longestRow;
        private long operations;
        private long facts;

        /** A summary of one or two lines. */
        List<String> summary() {
            List<String> lines = new ArrayList<>();
            lines.add(String.format(
                    "%d runs, %d failed, %d void, at most %d clean ones in a row; %d operations and %d facts checked; faults %s",
                    runs, failures, voids, longestRow, operations, facts, struck));
            if (!reached.isEmpty()) {
                lines.add("peers ended at " + reached.size() + " steps: " + reached);
            }
            return lines;
        }

        /** Omits an unfinished run's faults and operations: it is unclear what was injected, and little was checked. */
        void count(Verdict verdict) {
            runs++;
            if (verdict.finished()) {
                operations += verdict.operations();
                facts += verdict.facts();
                verdict.plan().kinds().forEach(kind -> struck.merge(kind, 1, Integer::sum));
            }
            if (verdict.clean()) {
                row++;
                longestRow = Math.max(longestRow, row);
            } else if (!verdict.violations().isEmpty()) {
                row = 0;
            }
            verdict.reached().forEach(step -> reached.merge(step, 1, Integer::sum));
            voids += verdict.voided().isEmpty() ? 0 : 1;
            failures += verdict.violations().isEmpty() ? 0 : 1;
        }

        boolean anyFailed() {
            return failures > 0;
        }

        /** Whether enough runs were conclusive. */
        boolean saysEnough() {
            return voids * 100 <= runs * VOID_PERCENT_MAX;
        }
    }
}
