package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.simulation.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
class ControlLoopTest {
    private final Commands commands = new Commands(1);
    private int runs;

    @BeforeEach
    void start() {
        commands.run("cluster 3");
        ModelPeer leader = commands.cluster().leader().orElseThrow();
        leader.periodic.on(leader.process).every(Duration.ofMillis(100), () -> runs++);
    }

    private int runsWithin(String time) {
        runs = 0;
        commands.run("run " + time);
        return runs;
    }

    private void assertBecomesIdle() {
        commands.run("run 11s");
        int idleRuns = runsWithin("100s");
        assertTrue(idleRuns >= 100 && idleRuns <= 126, idleRuns + " runs");
    }

    @Test
    void shouldRunATaskLessOftenUntilThereIsAnEntry() {
        for (int round = 0; round < 3; round++) {
            assertBecomesIdle();
            commands.run("maintenance n2 on", "run 250ms");
            assertEquals(90, runsWithin("9s"));
        }
    }

    @Test
    void shouldKeepTheUsualPeriodWhileAMemberIsSilent() {
        assertBecomesIdle();
        commands.run("stop n3", "run 1s");
        assertEquals(1000, runsWithin("100s"));
    }
}
