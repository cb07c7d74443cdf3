package io.cairn.chaos.run;

import io.cairn.chaos.mutant.Mutants;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs on peers with an injected bug, which the checks must detect. Not thread-safe. */
final class MutantCampaign {
    private static final int VIOLATIONS_SAID = 3;

    private final Options options;
    private final Stage stage;
    private final PrintStream out;

    MutantCampaign(Options options, Stage stage, PrintStream out) {
        this.options = options;
        this.stage = stage;
        this.out = out;
    }

    /** Returns true if every bug was detected at least once and no harmless mutant raised an alarm. */
    boolean play() throws IOException {
        List<Tally> tallies = new ArrayList<>();
        for (Trial trial : Trial.of(options.mutant())) {
            if (stage.allows(faults(trial))) {
                tallies.add(play(trial));
            } else {
                out.println(trial.mutant().name() + ": none of " + faults(trial) + " is possible here");
            }
        }
        tallies.forEach(out::println);
        return !tallies.isEmpty() && tallies.stream().allMatch(Tally::asExpected);
    }

    private Tally play(Trial trial) throws IOException {
        out.println(trial.mutant().name() + ": " + trial.mutant().mistake());
        Path directory = options.directory().resolve("mutant-" + trial.mutant().name());
        Tally tally = new Tally(trial);
        for (int i = 0; i < options.runs(); i++) {
            Plan plan = stage.plan(options.seed() + i, faults(trial));
            try (Testbed testbed = stage.found(plan, List.of(agent(trial)), directory)) {
                Verdict verdict = testbed.play(plan);
                tally.count(verdict);
                say(verdict);
            }
        }
        return tally;
    }

    private List<String> faults(Trial trial) {
        return options.allFaults() ? trial.faults() : options.faults();
    }

    /** The JVM flag that loads this code's own jar as the agent. */
    private static String agent(Trial trial) {
        try {
            Path jar = Path.of(Mutants.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return "-javaagent:" + jar + "=" + trial.names();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void say(Verdict verdict) {
        String what = !verdict.broken().isEmpty()
                ? "found by " + verdict.broken()
                : verdict.violations().isEmpty() ? "not found" : "not found, but late";
        out.printf(
                "  seed %d  %s  %s%s  %.1f s%n",
                verdict.plan().seed(),
                String.join(" + ", verdict.plan().kinds()),
                what,
                verdict.voided().isEmpty() ? "" : ", void: " + verdict.voided(),
                verdict.took().toMillis() / 1e3);
        verdict.violations().stream()
                .limit(VIOLATIONS_SAID)
                .forEach(violation ->
                        out.println("      " + violation.lines().findFirst().orElse("")));
        out.flush();
    }

    /** The totals of one mutant's runs. */
    static final class Tally {
        private final Trial trial;
        private final List<Long> seeds = new ArrayList<>();
        private final Map<String, Integer> by = new TreeMap<>();
        private int runs;
        private int voids;

        Tally(Trial trial) {
            this.trial = trial;
        }

        void count(Verdict verdict) {
            runs++;
            voids += verdict.voided().isEmpty() ? 0 : 1;
            if (!verdict.broken().isEmpty()) {
                seeds.add(verdict.plan().seed());
                verdict.broken().forEach(promise -> by.merge(promise, 1, Integer::sum));
            }
        }

        /** Whether the bug was detected or, for a harmless mutant, nothing was reported. */
        boolean asExpected() {
            return trial.mutant().forbidden() ? !seeds.isEmpty() : seeds.isEmpty() && voids < runs;
        }

        @Override
        public String toString() {
            return String.format(
                    "%-30s found in %d of %d runs%s%s%s",
                    trial.mutant().name(),
                    seeds.size(),
                    runs - voids,
                    voids == 0 ? "" : ", " + voids + " void",
                    seeds.isEmpty() ? "" : ", by " + by + ", seeds " + seeds,
                    asExpected() ? "" : trial.mutant().forbidden() ? ": SURVIVED" : ": ALARM WITHOUT A MISTAKE");
        }
    }
}
