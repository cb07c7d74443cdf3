package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.simulation.QuietLog;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
@ExtendWith(QuietLog.class)
class LeaderPreferenceTest {
    private final Commands commands = new Commands(1);

    private boolean leads(long id) {
        return commands.cluster().leader().filter(peer -> peer.host.id == id).isPresent();
    }

    /** Without the backoff, the voter would lead about 400 times in this hour. */
    @Test
    void shouldRarelyReturnToAVoterThatFailsWheneverItLeads() {
        commands.run("cluster 3", "set n1 priority=1");
        int failures = 0;
        for (int second = 0; second < 3600; second++) {
            if (leads(1)) {
                failures++;
                commands.run("stop n1", "run 3s", "start n1");
            }
            commands.run("run 1s");
        }
        assertTrue(failures >= 8 && failures <= 30, failures + " failures");

        commands.run("run 11m");
        assertTrue(leads(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "disk=hung",
                "disk=700ms",
                "apply=hung",
                "event-loop=hung",
                "control-loop=hung",
                "space=low",
                "quota=exceeded",
                "firewall=on"
            })
    void shouldNotPreferAnUnhealthyVoter(String fault) {
        assertEquals(
                List.of(), commands.run("cluster 3", "write n1 100 300ms", "set n2 priority=1 " + fault, "run 30s"));
    }
}
