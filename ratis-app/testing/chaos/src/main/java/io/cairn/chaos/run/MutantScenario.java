package io.cairn.chaos.run;

import io.cairn.chaos.mutant.Mutant;
import io.cairn.chaos.mutant.Mutants;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The conditions that expose a mutant.
 *
 * @param mutant the mutant to detect
 * @param stressors harmless mutants that trigger the bug sooner
 * @param faults names of the faults to choose from
 */
record MutantScenario(Mutant mutant, List<Mutant> stressors, List<String> faults) {
    private static final List<MutantScenario> ALL = List.of(
            scenario("read-without-barrier", "isolate-leader", "pause-leader"),
            scenario("read-without-quorum", "isolate-leader", "pause-leader"),
            scenario("reply-before-commit", "isolate-leader", "mute-leader"),
            scenario("unsafe-flush", "power-loss-all"),
            scenario("applied-index-apart", "kill-all", "kill-follower", "kill-leader"),
            stressed("dedupe-table-not-in-snapshot", "rolling-restart", "purge-install", "rolling-restart"),
            scenario("leases-never-end", "kill-leader", "kill-follower"),
            scenario("watch-not-resynced", "cut-install"),
            scenario("watch-forgotten", "cut-install"),
            scenario("tombstone-dropped", "kill-all", "kill-follower"),
            scenario("serves-too-early", "purge-install"),
            scenario("append-outside-session", "slow-fsync", "pause-follower"),
            scenario("guard-ignored", "transfer"),
            scenario("chunk-lost", "transfer"),
            scenario("cursor-not-fenced", "transfer"),
            scenario("query-served-locally", "isolate-leader", "isolate-follower"),
            scenario("leaders-own-clock", "clock"),
            scenario("timer-not-removed", "transfer"),
            scenario("batch-reversed", "far-kill-leader", "kill-leader"),
            scenario("dropped-write", "drop-write"),
            scenario("impatient-proposers", "purge-install", "kill-leader", "kill-all"));

    private static MutantScenario scenario(String mutant, String... faults) {
        return new MutantScenario(Mutants.named(mutant), List.of(), List.of(faults));
    }

    /** Creates a scenario with proposers that resend many batches. */
    private static MutantScenario stressed(String mutant, String... faults) {
        return new MutantScenario(
                Mutants.named(mutant), List.of(Mutants.named("impatient-proposers")), List.of(faults));
    }

    /**
     * @param mutant a name, "all", or empty for none
     * @throws IllegalArgumentException if the name is unknown
     */
    static List<MutantScenario> of(String mutant) {
        if (mutant.isEmpty() || mutant.equals(Options.EACH)) {
            return mutant.isEmpty() ? List.of() : ALL;
        }
        Mutant wanted = Mutants.named(mutant);
        return ALL.stream().filter(scenario -> scenario.mutant().equals(wanted)).toList();
    }

    /** Returns the mutant names, formatted as the agent's argument. */
    String names() {
        return Stream.concat(Stream.of(mutant), stressors.stream())
                .map(Mutant::name)
                .collect(Collectors.joining(","));
    }
}
