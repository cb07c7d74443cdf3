package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the deterministic simulation; see src/test/README.md. */
@ExtendWith(QuietLog.class)
@Tag("simulation")
class SimulationTest {
    private static final String SEED = "cairn.simulation.seed";
    private static final String SEEDS = "cairn.simulation.seeds";
    private static final int SEEDS_PER_PUSH = 500;
    private static final int SEEDS_IN_LONG_TIER = 100_000;

    /** Replaces the default test timeout, which a slow host exceeds with {@link #SEEDS_IN_LONG_TIER} seeds. */
    private static final int LONG_TIER_TIMEOUT_HOURS = 3;

    /**
     * The fraction of seeds in which each event must occur. A lower value means that the simulation has lost coverage.
     */
    private static final double SHARE_MIN = 0.05;

    /** These events need a long fault, so they occur in about 1% of the seeds. */
    private static final Set<Event> RARE = EnumSet.of(Event.WRITE_TIMED_OUT, Event.HOLD_OVERRIDDEN);

    private static final int TRACE_LINES_SHOWN = 40;

    @Test
    void shouldKeepAllInvariants() throws Exception {
        Long seed = Long.getLong(SEED);
        long seeds = Long.getLong(SEEDS, seed == null ? SEEDS_PER_PUSH : 1);
        if (seeds == 1 && seed != null) {
            replay(seed);
        } else {
            run(seed == null ? 1 : seed, seeds);
        }
    }

    @Test
    @Tag("slow")
    @Timeout(value = LONG_TIER_TIMEOUT_HOURS, unit = TimeUnit.HOURS)
    void shouldKeepAllInvariantsInManySeeds() throws Exception {
        assumeTrue(Long.getLong(SEED) == null, "a single seed was chosen");
        run(1, Long.getLong(SEEDS, SEEDS_IN_LONG_TIER));
    }

    private static void run(long first, long seeds) throws Exception {
        Campaign campaign = Campaign.run(first, seeds, Runtime.getRuntime().availableProcessors());
        System.out.print(campaign.report());
        Simulation.Result failure = campaign.failure();
        if (failure != null) {
            replay(failure.seed());
            fail("seed " + failure.seed() + " failed, but not in its replay: " + failure.violation());
        }
        for (Event event : Event.values()) {
            // With fewer seeds, the fraction is not statistically meaningful.
            int rarity = RARE.contains(event) ? 10 : 1;
            assertTrue(
                    seeds < rarity * SEEDS_PER_PUSH || campaign.share(event) >= SHARE_MIN / rarity,
                    event + " is too rare");
        }
    }

    private static void replay(long seed) throws IOException {
        List<String> trace = trace(seed);
        Path file = Files.write(Path.of("target", "simulation-" + seed + ".trace"), trace)
                .toAbsolutePath();
        System.out.println("the trace is in " + file);
        String end = String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES_SHOWN), trace.size()));
        assertNull(
                Simulation.run(seed, null).violated(),
                () -> "replay with -D" + SEED + "=" + seed + "; " + file + " ends with\n" + end + "\n");
    }

    private static List<String> trace(long seed) {
        List<String> lines = new ArrayList<>();
        Simulation.run(seed, lines::add);
        return lines;
    }

    @Test
    @Tag("thorough")
    void shouldGiveTheSameTraceForTheSameSeed() {
        for (long seed = 1; seed <= 10; seed++) {
            List<String> trace = trace(seed);
            assertIterableEquals(trace, trace(seed), "seed " + seed);
            assertNotEquals(trace, trace(seed + 1));
        }
    }

    /** Seeds first run without a trace, and a failing seed is replayed with one. */
    @Test
    @Tag("thorough")
    void shouldRunTheSameWithAndWithoutATrace() {
        for (long seed = 1; seed <= 10; seed++) {
            assertArrayEquals(
                    Simulation.run(seed, null).counts(),
                    Simulation.run(seed, line -> {}).counts(),
                    "seed " + seed);
        }
    }
}
