package io.cairn.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StartupTimerTest {
    @Test
    void shouldTimeEachPhaseAndNeverGoBack() {
        SimulatedTime time = new SimulatedTime();
        StartupTimer timer = new StartupTimer(Duration.ofMillis(400), time);
        time.advance(Duration.ofMillis(30));
        timer.enter(StartupPhase.STORE);
        time.advance(Duration.ofMillis(100));
        timer.enter(StartupPhase.DIRECTORY);
        time.advance(Duration.ofMillis(20));
        assertEquals("550 ms (jvm 400, directory 30, store 120)", timer.toString());
        timer.finish();
        time.advance(Duration.ofHours(1));
        timer.enter(StartupPhase.CATCH_UP);
        assertEquals("550 ms (jvm 400, directory 30, store 120)", timer.toString());
    }
}
