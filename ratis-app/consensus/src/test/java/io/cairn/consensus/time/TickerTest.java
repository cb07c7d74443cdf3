package io.cairn.consensus.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TickerTest {
    private final SimulatedTime time = new SimulatedTime();
    private final List<CompletableFuture<Outcome>> ticks = new ArrayList<>();
    private boolean leads = true;
    private long due = Long.MAX_VALUE;
    private int checks;
    private final Ticker ticker = new Ticker(
            this::leads,
            () -> due,
            time::currentTimeMillis,
            (sent, requester) -> propose(sent.command(), requester),
            time.newScheduler());

    private boolean leads() {
        checks++;
        return leads;
    }

    private CompletableFuture<Outcome> propose(Command command, Requester requester) {
        assertEquals(new Tick(), command);
        ticks.add(new CompletableFuture<>());
        return ticks.get(ticks.size() - 1);
    }

    private void applyEntryWithTimerIn(long millis) {
        due = time.currentTimeMillis() + millis;
        ticker.applied(1, List.of());
    }

    private int ticksAfter(long millis) {
        time.advance(Duration.ofMillis(millis));
        return ticks.size();
    }

    @Test
    void shouldRestWhileThereAreNoTimers() {
        for (int i = 0; i < 1000; i++) {
            ticker.applied(i, List.of());
        }
        assertEquals(0, ticksAfter(3_600_000));
        assertEquals(0, checks);
    }

    @Test
    void shouldCheckOnceForManyEntries() {
        for (int i = 0; i < 1000; i++) {
            applyEntryWithTimerIn(60_000);
        }

        assertEquals(0, ticksAfter(Ticker.CHECK_DELAY.toMillis()));
        assertEquals(2, checks, "at the first entry, and after the delay");
    }

    @Test
    void shouldTickOnceExactlyWhenATimerIsDue() {
        applyEntryWithTimerIn(60_000);
        assertEquals(0, ticksAfter(100));
        applyEntryWithTimerIn(2500);
        assertEquals(0, ticksAfter(2499));
        assertEquals(1, ticksAfter(1));
        ticker.applied(2, List.of());
        assertEquals(1, ticksAfter(5000), "one at a time");
        due = Long.MAX_VALUE;
        ticks.get(0).complete(new Outcome.Published(1));
        assertEquals(1, ticksAfter(3_600_000));
    }

    @Test
    void shouldContinueWithABacklogAndPauseAfterAFailure() {
        applyEntryWithTimerIn(0);
        assertEquals(1, ticksAfter(Ticker.CHECK_DELAY.toMillis()));
        ticks.get(0).complete(new Outcome.Published(1));
        assertEquals(2, ticksAfter(Ticker.CHECK_DELAY.toMillis()));
        ticks.get(1).completeExceptionally(new UnavailableException(UnavailableException.Reason.NO_SPACE));
        assertEquals(2, ticksAfter(Ticker.WAIT_MAX.toMillis() - 1));
        assertEquals(3, ticksAfter(1));
    }

    @Test
    void shouldTickOnlyAsTheLeader() {
        leads = false;
        applyEntryWithTimerIn(0);
        ticker.leadershipChanged();
        assertEquals(0, ticksAfter(5000));
        leads = true;
        ticker.leadershipChanged();
        assertEquals(1, ticksAfter(Ticker.CHECK_DELAY.toMillis()));
    }

    @Test
    void shouldTickInAnIdleClusterOnceItsStoredTimeIsADayOld() {
        long stored = time.currentTimeMillis();
        ticker.keepRecent(() -> stored);
        assertEquals(0, ticksAfter(Ticker.IDLE_MAX.toMillis() - 1));
        assertEquals(1, ticksAfter(3_600_000));
    }
}
