package io.cairn.chaos.run;

import io.cairn.chaos.mutant.Agent;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A series of runs on peers with an injected bug, which the checks must detect. Not thread-safe. */
final class MutantCampaign {
    private static final int VIOLATIONS_PRINTED = 3;

    private final Options options;
    private final TestEnvironment environment;
    private final PrintStream out;

    MutantCampaign(Options options, TestEnvironment environment, PrintStream out) {
        this.options = options;
        this.environment = environment;
        this.out = out;
    }

    /** Returns true if every bug was detected at least once and no harmless mutant raised an alarm. */
    boolean run() throws IOException {
        List<Totals> results = new ArrayList<>();
        for (MutantScenario scenario : MutantScenario.of(options.mutant())) {
            if (environment.allows(faults(scenario))) {
                results.add(run(scenario));
            } else {
                out.println(
                        scenario.mutant().name() + ": none of " + faults(scenario) + " is supported on this machine");
            }
        }
        results.forEach(out::println);
        return !results.isEmpty() && results.stream().allMatch(Totals::asExpected);
    }

    private Totals run(MutantScenario scenario) throws IOException {
        out.println(scenario.mutant().name() + ": " + scenario.mutant().description());
        Path directory =
                options.directory().resolve("mutant-" + scenario.mutant().name());
        Totals totals = new Totals(scenario);
        for (int i = 0; i < options.runs(); i++) {
            Plan plan = environment.plan(options.seed() + i, faults(scenario));
            try (Testbed testbed = environment.createTestbed(plan, List.of(Agent.flag(scenario.names())), directory)) {
                Verdict verdict = testbed.run(plan);
                totals.count(verdict);
                report(verdict);
            }
        }
        return totals;
    }

    private List<String> faults(MutantScenario scenario) {
        return options.allFaults() ? scenario.faults() : options.faults();
    }

    private void report(Verdict verdict) {
        String what = !verdict.broken().isEmpty()
                ? "found by " + verdict.broken()
                : verdict.violations().isEmpty() ? "not found" : "not found, but timed out";
        out.printf(
                "  seed %d  %s  %s%s  %.1f s%n",
                verdict.plan().seed(),
                String.join(" + ", verdict.plan().kinds()),
                what,
                verdict.inconclusive().isEmpty() ? "" : ", inconclusive: " + verdict.inconclusive(),
                verdict.took().toMillis() / 1e3);
        verdict.violations().stream()
                .limit(VIOLATIONS_PRINTED)
                .forEach(violation ->
                        out.println("      " + violation.lines().findFirst().orElse("")));
        out.flush();
    }

    /** The totals of one mutant's runs. */
    static final class Totals {
        private final MutantScenario scenario;
        private final List<Long> seeds = new ArrayList<>();
        private final Map<String, Integer> by = new TreeMap<>();
        private int runs;
        private int inconclusiveRuns;

        Totals(MutantScenario scenario) {
            this.scenario = scenario;
        }

        void count(Verdict verdict) {
            runs++;
            inconclusiveRuns += verdict.inconclusive().isEmpty() ? 0 : 1;
            if (!verdict.broken().isEmpty()) {
                seeds.add(verdict.plan().seed());
                verdict.broken().forEach(guarantee -> by.merge(guarantee, 1, Integer::sum));
            }
        }

        /** Returns whether the bug was detected or, for a harmless mutant, nothing was reported. */
        boolean asExpected() {
            return scenario.mutant().violatesGuarantee()
                    ? !seeds.isEmpty()
                    : seeds.isEmpty() && inconclusiveRuns < runs;
        }

        @Override
        public String toString() {
            return String.format(
                    "%-30s found in %d of %d runs%s%s%s",
                    scenario.mutant().name(),
                    seeds.size(),
                    runs - inconclusiveRuns,
                    inconclusiveRuns == 0 ? "" : ", " + inconclusiveRuns + " inconclusive",
                    seeds.isEmpty() ? "" : ", by " + by + ", seeds " + seeds,
                    asExpected() ? "" : scenario.mutant().violatesGuarantee() ? ": SURVIVED" : ": FALSE ALARM");
        }
    }
}
