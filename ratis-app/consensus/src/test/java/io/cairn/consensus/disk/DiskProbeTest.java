package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskProbeTest {
    private static final Duration FAST = Duration.ofMillis(1);
    private static final Duration SLOW = Duration.ofMillis(700);

    /** Runs the probes. Their writes advance a second clock, because a task cannot advance the clock that runs it. */
    private final SimulatedTime schedule = new SimulatedTime();

    private final SimulatedTime time = new SimulatedTime();
    private final List<Duration> pendingAtEnd = new ArrayList<>();
    private Duration writeTime = FAST;
    private boolean fails;
    private final DiskProbe probe = new DiskProbe(this::write, time, schedule.newScheduler());

    DiskProbeTest() {
        probe.start();
    }

    private void write() throws IOException {
        time.advance(writeTime);
        pendingAtEnd.add(probe.pending());
        if (fails) {
            throw new IOException("no such directory");
        }
    }

    private Duration latencyAfter(Duration... writes) {
        for (Duration write : writes) {
            writeTime = write;
            schedule.advance(Duration.ofSeconds(1));
        }
        return probe.latency();
    }

    @Test
    void shouldReportAWriteOnlyWhileItIsPending() {
        latencyAfter(Duration.ofHours(1));
        assertEquals(List.of(Duration.ofHours(1)), pendingAtEnd);
        assertEquals(Duration.ZERO, probe.pending());
    }

    @Test
    void shouldCallADiskSlowOnlyAfterThreeSlowWritesInARow() {
        assertEquals(FAST, latencyAfter(FAST, SLOW, SLOW));
        assertEquals(SLOW, latencyAfter(SLOW));
        assertEquals(FAST, latencyAfter(FAST));
    }

    @Test
    void shouldContinueAfterAWriteThatFailed() {
        fails = true;
        latencyAfter(FAST);
        fails = false;
        assertEquals(SLOW, latencyAfter(SLOW, SLOW, SLOW));
    }
}
