package io.cairn.log.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the deterministic simulation; see docs/simulation.md. */
@ExtendWith(QuietLog.class)
class SimulationTest {
    private static final String SEED = "cairn.simulation.seed";
    private static final String SEEDS = "cairn.simulation.seeds";
    private static final int SEEDS_PER_PUSH = 1000;
    private static final int SEEDS_IN_LONG_TIER = 100_000;

    /** An event that is rarer than this is hardly tested by the seeds of a push. */
    private static final double SHARE_MIN = 0.01;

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
    void shouldKeepAllInvariantsInManySeeds() throws Exception {
        assumeTrue(Long.getLong(SEED) == null && Long.getLong(SEEDS) == null, "the seeds were chosen");
        run(1, SEEDS_IN_LONG_TIER);
    }

    private static void run(long first, long seeds) throws Exception {
        Campaign campaign = Campaign.run(first, seeds, Runtime.getRuntime().availableProcessors());
        System.out.print(campaign.report());
        Simulation.Result failure = campaign.failure();
        if (failure != null) {
            replay(failure.seed());
            fail("seed " + failure.seed() + " failed, but not in its replay: " + failure.violation());
        }
        if (seeds >= SEEDS_PER_PUSH) {
            assertEquals(
                    List.of(),
                    Arrays.stream(Event.values())
                            .filter(event -> campaign.share(event) < SHARE_MIN)
                            .toList(),
                    "too rare");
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
    void shouldGiveTheSameTraceForTheSameSeed() {
        for (long seed = 1; seed <= 10; seed++) {
            List<String> trace = trace(seed);
            assertIterableEquals(trace, trace(seed), "seed " + seed);
            assertNotEquals(trace, trace(seed + 1));
        }
    }

    /** Seeds fail without a trace and are replayed with one. */
    @Test
    void shouldRunTheSameWithAndWithoutATrace() {
        for (long seed = 1; seed <= 10; seed++) {
            assertArrayEquals(
                    Simulation.run(seed, null).counts(),
                    Simulation.run(seed, line -> {}).counts(),
                    "seed " + seed);
        }
    }
}
