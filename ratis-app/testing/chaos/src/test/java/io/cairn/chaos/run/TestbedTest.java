package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.Faults;
import io.cairn.testkit.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestbedTest {
    private static final long RATE = 1;

    @TempDir
    private Path home;

    private static Plan plan(String kind, int peers) {
        return new Plan(7, List.of(kind), List.of(Faults.make(kind, new Random(7))), List.of(), peers, false);
    }

    @Test
    void shouldAcceptOnlyPlansThatItsClusterSupports() throws IOException {
        Path directory = home.resolve("run-7");
        RunDirectory files = RunDirectory.make(directory);
        ClusterUnderTest cluster =
                new ClusterUnderTest(directory, home, new Loopback(Fault.PEERS), List.of(), List.of(), null);
        try (Testbed testbed = new Testbed(plan("kill-all", Fault.PEERS), RATE, cluster, directory, files)) {
            assertTrue(testbed.canRun(plan("kill-all", Fault.PEERS)));
            assertFalse(testbed.canRun(plan("kill-all", Plan.PEERS_MAX)));
            assertFalse(testbed.canRun(plan("power-loss-all", Fault.PEERS)), "they have no disks of their own");
            assertFalse(testbed.canRun(plan("clock", Fault.PEERS)), "they have no clocks of their own");
        }
        assertFalse(Files.exists(directory), "nothing is left of what went well");
    }
}
