package io.cairn.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScenariosTest {
    @Test
    void shouldReadBackEveryScenarioThatItPrints() {
        Stream.concat(Scenarios.enumerated().stream(), LongStream.range(0, 100).mapToObj(Scenarios::drawn))
                .forEach(one -> assertEquals(one, Scenario.parse(one.name(), one.text(Map.of(0, "a comment")))));
    }

    @Test
    void shouldDrawTheSameScenarioFromTheSameSeed() {
        assertEquals(Scenarios.drawn(1), Scenarios.drawn(1));
        assertNotEquals(Scenarios.drawn(1).steps(), Scenarios.drawn(2).steps());
    }

    @Test
    void shouldDrawEveryLastingFault() {
        List<String> names = LongStream.range(0, 300)
                .mapToObj(Scenarios::drawn)
                .map(Scenario::name)
                .toList();
        for (GrayFailure fault : GrayFailure.values()) {
            assertTrue(names.stream().anyMatch(name -> name.contains(Step.word(fault) + "-on-")), fault::toString);
        }
    }

    @Test
    void shouldCrossEveryLastingFaultWithTheRemovalOfAHealthyVoter() {
        List<String> names = Scenarios.enumerated().stream().map(Scenario::name).toList();
        for (GrayFailure fault : GrayFailure.values()) {
            assertTrue(names.contains("3." + Step.word(fault) + "-on-follower.remove"), fault::toString);
            assertTrue(names.contains("3." + Step.word(fault) + "-on-learner.remove"), fault::toString);
        }
    }

    @Test
    void shouldWipeTwoPeersOnlyOfFive() {
        List<String> names = Scenarios.enumerated().stream().map(Scenario::name).toList();
        assertTrue(names.contains("5.wipe.wipe"));
        assertFalse(names.contains("3.wipe.wipe"));
    }
}
