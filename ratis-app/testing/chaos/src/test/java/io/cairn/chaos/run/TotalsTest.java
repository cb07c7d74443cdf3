package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.chaos.run.Campaign.Totals;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TotalsTest {
    private final Totals totals = new Totals();

    private void count(boolean finished, String inconclusive, String... violations) {
        Plan plan = Plan.of(3, List.of("kill-all"), Set.of(), 3, false);
        totals.count(new Verdict(
                plan, finished, 10, 100, List.of(violations), inconclusive, List.of("STEP"), Duration.ZERO));
    }

    @Test
    void shouldCountOperationsAndFaultsOfFinishedRunsOnly() {
        count(true, "");
        count(false, "only 7 operations/s");
        count(false, "", "liveness: not after 120 s: n1 is ready");
        count(true, "", "log: revision 7 is missing");
        assertEquals(
                List.of(
                        "4 runs, 2 failed, 1 inconclusive, at most 1 clean runs in a row;"
                                + " 20 operations and 200 history entries checked; faults {kill-all=2}",
                        "peers crashed at 1 crash points: {STEP=4}"),
                totals.summary());
    }

    @Test
    void shouldReportTheLongestCleanStreakAcrossInconclusiveRuns() {
        count(true, "");
        count(true, "", "log: revision 7 is missing");
        count(true, "");
        count(false, "only 7 operations/s");
        count(true, "");
        count(true, "", "log: revision 7 is missing");
        assertEquals(
                "6 runs, 2 failed, 1 inconclusive, at most 2 clean runs in a row;"
                        + " 50 operations and 500 history entries checked; faults {kill-all=5}",
                totals.summary().get(0));
    }
}
