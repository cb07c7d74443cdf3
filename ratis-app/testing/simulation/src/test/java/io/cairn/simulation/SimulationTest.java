package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.store.command.Tags;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.LogTags;
import io.cairn.store.machine.MachineTags;
import io.cairn.store.sessions.SessionTags;
import io.cairn.store.timer.RestorePause;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** See docs/internals/testing.md. {@code -Dcairn.simulation.seed=N} runs one seed. */
@Tag("thorough")
@Tag("simulation")
class SimulationTest {
    private static final int SEEDS_PER_PUSH = 200;
    private static final int SEEDS = 100_000;

    /** The commands of these features that the simulation leaves out: embedded commands, and the management of code and failed timers. */
    private static final Set<Integer> OTHER_TAGS = Set.of(12, 13, 70, 71, 72, 73, 74, 75, 76);

    private static final List<String> EVENTS = List.of(
            "read during a sweep",
            "gap of a reader",
            "run of records",
            "jobs taken ahead",
            "a take with overdue jobs",
            "purged secrets",
            "purged files",
            "Gap",
            "Fenced",
            "TagConflict",
            "WrongPosition",
            "AlreadyApplied",
            "SessionExpired",
            "NO_SPACE",
            "PERMISSION_DENIED",
            "DEAD_LETTER",
            "RETRY",
            "RELEASE",
            "EXTEND",
            new RestorePause(true, false).toString(),
            new RestorePause(false, true).toString());

    private static Campaign passing(long first, long seeds) {
        Campaign campaign = Campaign.run(first, seeds, _ -> true);
        campaign.failures().stream().findFirst().ifPresent(failure -> {
            throw new AssertionError(
                    "seed " + failure.script().seed() + ": " + Campaign.explain(failure), failure.violation());
        });
        return campaign;
    }

    private static Stream<String> commands() {
        Stream<String> tags = Tags.union(LogTags.ALL, SessionTags.ALL, MachineTags.ALL).numbers().stream()
                .filter(tag -> !OTHER_TAGS.contains(tag))
                .map(tag -> "tag " + tag);
        return Stream.concat(
                tags, Stream.of(ClaimCursor.class.getPermittedSubclasses()).map(Class::getName));
    }

    private static void assertCommon(Campaign campaign, Stream<String> events, double shareMin) {
        assertEquals(
                List.of(),
                events.filter(event -> campaign.share(event) <= shareMin).toList(),
                "too rare");
    }

    @Test
    void shouldPassAndProduceEveryCommand() {
        Long seed = Long.getLong("cairn.simulation.seed");
        if (seed == null) {
            assertCommon(passing(1, SEEDS_PER_PUSH), commands(), 0);
        } else {
            passing(seed, 1);
        }
    }

    @Test
    @Tag("slow")
    void shouldPassManySeedsInWhichNoEventIsRare() {
        Campaign campaign =
                passing(Long.getLong("cairn.simulation.first", 1), Long.getLong("cairn.simulation.seeds", SEEDS));
        assertCommon(
                campaign,
                Stream.of(
                                commands(),
                                EVENTS.stream(),
                                Stream.of(StepKind.values()).map(StepKind::name))
                        .flatMap(events -> events),
                0.001);
    }

    @Test
    void shouldPassTheScriptsThatOnceFailed() {
        Script.regressions()
                .forEach(script -> assertNull(Simulation.run(script, false).violation(), script::toString));
    }

    @Test
    void shouldRepeatARunExactly() {
        for (long seed = 1; seed <= 10; seed++) {
            Script script = Script.generate(seed);
            assertEquals(
                    Simulation.run(script, true).trace(),
                    Simulation.run(Script.parse(script.toString()), true).trace());
        }
    }
}
