package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.fault.Faults;
import io.cairn.chaos.mutant.Mutant;
import io.cairn.chaos.mutant.Mutants;
import io.cairn.chaos.run.MutantCampaign.Totals;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MutantScenarioTest {
    @Test
    void shouldPairEveryMutantWithExistingFaults() {
        List<Mutant> tried = MutantScenario.of(Options.EACH).stream()
                .map(MutantScenario::mutant)
                .toList();
        assertEquals(Mutants.all(), tried);
        MutantScenario.of(Options.EACH)
                .forEach(scenario -> scenario.faults().forEach(fault -> Faults.make(fault, new Random(0))));
    }

    @Test
    void shouldNameTheStressorWithTheMutant() {
        MutantScenario scenario =
                MutantScenario.of("dedupe-table-not-in-snapshot").get(0);
        assertEquals("dedupe-table-not-in-snapshot,impatient-proposers", scenario.names());
        assertTrue(MutantScenario.of("").isEmpty());
    }

    @Test
    void shouldCountAMutantAsFoundOnlyWhenAGuaranteeWasViolated() {
        Totals totals = new Totals(MutantScenario.of("reply-before-commit").get(0));
        totals.count(verdict("liveness: not after 120 s: n1 is ready"));
        totals.count(verdict("harness: the run itself failed"));
        assertFalse(totals.asExpected(), totals::toString);
        assertTrue(totals.toString().contains("found in 0 of 2 runs: SURVIVED"), totals::toString);
        totals.count(verdict("log: revision 7 is missing"));
        assertTrue(totals.asExpected(), totals::toString);
        assertTrue(totals.toString().contains("found in 1 of 3 runs, by {log=1}, seeds [3]"), totals::toString);
    }

    @Test
    void shouldExpectNoViolationFromAHarmlessMutant() {
        Totals totals = new Totals(MutantScenario.of("impatient-proposers").get(0));
        assertFalse(totals.asExpected(), "nothing was tried yet");
        totals.count(verdict());
        assertTrue(totals.asExpected(), totals::toString);
        totals.count(verdict("log: revision 7 is missing"));
        assertFalse(totals.asExpected(), totals::toString);
    }

    private static Verdict verdict(String... violations) {
        Plan plan = Plan.of(3, List.of("kill-all"), Set.of(), 3, false);
        return new Verdict(plan, true, 1, 1, List.of(violations), "", List.of(), Duration.ZERO);
    }
}
