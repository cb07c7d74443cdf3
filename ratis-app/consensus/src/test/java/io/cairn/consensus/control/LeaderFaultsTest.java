package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.simulation.QuietLog;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Combines each kind of fault with each choice of victims, for three and five voters. */
@Tag("thorough")
@ExtendWith(QuietLog.class)
class LeaderFaultsTest {
    static Stream<Arguments> faults() {
        return Stream.of(
                        "disk=hung",
                        "disk=700ms",
                        "disk=6s",
                        "apply=hung",
                        "apply=2s",
                        "rate=100000",
                        "frames=1000",
                        "firewall=on",
                        "event-loop=hung")
                .flatMap(fault -> Stream.of(Arguments.of(fault, 3), Arguments.of(fault, 5)));
    }

    private static List<String> events(int voters, String victims, String fault, String time) {
        return new Commands(1)
                .run(
                        "cluster " + voters,
                        "write n1 200000 20ms",
                        "run 3s",
                        "set " + victims + " " + fault,
                        "run " + time);
    }

    /** A faulty leader must be replaced within ten election timeouts, which leaves four for a failed transfer. */
    @ParameterizedTest
    @MethodSource("faults")
    void shouldHandOverWhateverKeepsTheLeaderBehind(String fault, int voters) {
        List<String> events = events(voters, "n1", fault, "6s");

        assertTrue(events.stream().anyMatch(event -> event.startsWith("n1 transfers leadership")), events::toString);
    }

    @ParameterizedTest
    @MethodSource("faults")
    void shouldStayIfOneFollowerHasAFault(String fault, int voters) {
        assertEquals(List.of(), events(voters, "n2", fault, "30s"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "disk=hung",
                "disk=700ms",
                "disk=6s",
                "apply=hung",
                "apply=2s",
                "rate=100000",
                "frames=1000",
                "event-loop=hung"
            })
    void shouldStayIfAllPeersHaveTheSameFault(String fault) {
        assertEquals(List.of(), events(3, "all", fault, "1m"));
        assertEquals(List.of(), events(5, "all", fault, "1m"));
    }

    /** Every majority then includes a peer that is as slow as the leader. */
    @ParameterizedTest
    @ValueSource(strings = {"disk=hung", "disk=700ms", "disk=6s", "apply=2s", "rate=100000", "frames=1000"})
    void shouldStayIfNoMajorityIsFreeOfTheFault(String fault) {
        assertEquals(List.of(), events(3, "n1,n2", fault, "1m"));
    }
}
