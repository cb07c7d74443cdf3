package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.ReplicatedState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FlusherTest {
    private static final Duration LITTLE = Flusher.IDLE_REPLAY_MAX.dividedBy(10);

    private final SimulatedTime time = new SimulatedTime();
    private Duration applied = Duration.ZERO;
    private Duration flushed = Duration.ZERO;
    private int flushes;
    private boolean hasSpace = true;

    @BeforeEach
    void start() {
        ReplicatedState store = (ReplicatedState) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicatedState.class},
                (proxy, requestFlush, arguments) -> {
                    flushed = applied;
                    flushes++;
                    return true;
                });
        new Flusher(store, () -> applied, () -> hasSpace, (what, cause) -> fail(cause)).start(time.newScheduler());
    }

    private void poll(Duration work) {
        applied = applied.plus(work);
        time.advance(Flusher.POLL_INTERVAL);
    }

    @Test
    void shouldLeaveABusyPeerLessThanASecondToReplay() {
        for (int i = 0; i < 100; i++) {
            poll(Duration.ofMillis(200));
            assertTrue(applied.minus(flushed).toMillis() < 1000);
        }
        assertEquals(20, flushes);
    }

    @Test
    void shouldLeaveNothingToReplayAfterABurst() {
        poll(Flusher.BUSY_REPLAY_MAX);
        poll(LITTLE);
        poll(Duration.ZERO);

        assertEquals(applied, flushed);
    }

    @Test
    void shouldNotFlushEachWriteOfATrickle() {
        for (int i = 0; i < 100; i++) {
            poll(LITTLE);
            poll(Duration.ZERO);
        }
        assertEquals(10, flushes);
    }

    @Test
    void shouldWaitForDiskSpace() {
        hasSpace = false;
        poll(Flusher.BUSY_REPLAY_MAX);
        assertEquals(0, flushes);

        hasSpace = true;
        poll(Duration.ZERO);
        assertEquals(1, flushes);
    }
}
