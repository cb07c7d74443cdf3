package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.consensus.simulation.MutantLoader;
import io.cairn.consensus.simulation.QuietLog;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the control loop with random lasting faults; see docs/internals/testing.md. */
@ExtendWith(QuietLog.class)
@Tag("simulation")
class ControlSimulationTest {
    private static final int SEEDS_PER_PUSH = 200;
    private static final int SEEDS_IN_LONG_TIER = 10_000;
    private static final int SEEDS_PER_MUTANT_MAX = 2000;

    /** A rule, and the change to its source that removes it. */
    enum Rule {
        MISSING_EVIDENCE_ENDS_LEADERSHIP("control.LeaderPolicy", "if (lacksProof(health))", "if (false)"),
        HEARTBEATS_NEED_A_PERMIT("raft.HeartbeatPermit", "term >= firstTerm && nowNanos - untilNanos < 0", "true"),
        A_CHANGE_NEEDS_A_FRESH_ENTRY("health.FreshEntryCheck", "raft.appendedIndex() + 1", "0"),
        A_CANDIDATE_HAS_A_DEADLINE("ratis.workaround.ElectionTimer", "return current != NO_TERM &&", "return false &&"),
        LINKS_ARE_COMPARED_UNDER_LOAD(
                "health.EstimateService", "Math.max(LOAD_BYTES_MIN, 2 * bytes)", "Math.min(64 << 10, bytes)"),
        PRIORITIES_MOVE_THE_LEADER("control.LeaderPreference", "fit.isEmpty() ||", "true ||"),
        A_HUNG_VOTER_IS_DOWN("health.MemberHealth", "|| condition.diskStalled() ||", "||");

        final String type;
        final String original;
        final String replacement;

        Rule(String type, String original, String replacement) {
            this.type = "consensus." + type;
            this.original = original;
            this.replacement = replacement;
        }
    }

    @Test
    @Tag("thorough")
    void shouldMakeProgressDuringEveryFault() {
        Long seed = Long.getLong("cairn.simulation.seed");
        assertNull(
                seed == null
                        ? firstViolation(Integer.getInteger("cairn.simulation.seeds", SEEDS_PER_PUSH))
                        : ControlRun.violation(seed));
    }

    @Test
    @Tag("slow")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldMakeProgressInManySeeds() {
        assertNull(firstViolation(SEEDS_IN_LONG_TIER));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldFindAViolationWithoutARule(Rule rule, @TempDir Path scratch) throws Exception {
        Method search = MutantLoader.replacing(rule.type, rule.original, rule.replacement, scratch)
                .loadClass(getClass().getName())
                .getDeclaredMethod("firstViolation", int.class);
        search.setAccessible(true);
        Object found = search.invoke(null, SEEDS_PER_MUTANT_MAX);
        System.out.println(rule + ": " + found);
        assertNotNull(found);
    }

    /** Also runs in a mutant's class loader, so its signature uses no types of Cairn. */
    static String firstViolation(int seeds) {
        return IntStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(ControlRun::violation)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
