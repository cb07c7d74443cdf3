package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.snapshot.TurnService.TurnTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnTableTest {
    private static final boolean WAIT = true;
    private final TurnTable table = new TurnTable();

    @Test
    void shouldGiveAMinorityOfThreeATurn() {
        assertTrue(table.acquire(1, 3, 0));
        assertTrue(table.acquire(1, 3, 0), "it is its turn still");
        assertFalse(table.acquire(2, 3, 0));
        table.release(1, 1);
        assertTrue(table.acquire(2, 3, 1));
    }

    @Test
    void shouldGiveAMinorityOfFiveATurn() {
        assertTrue(table.acquire(1, 5, 0));
        assertTrue(table.acquire(2, 5, 0));
        assertFalse(table.acquire(3, 5, 0));
    }

    @Test
    void shouldGiveALonePeerItsTurn() {
        assertTrue(table.acquireLast(1, List.of(), 1, 0, WAIT, 0));
    }

    @Test
    void shouldExpireTheTurnOfAFailedPeer() {
        assertTrue(table.acquire(1, 3, 0));
        long dead = TransferLimits.TURN_MAX.toNanos();
        assertFalse(table.acquire(2, 3, dead));
        assertTrue(table.acquire(2, 3, dead + 1));
    }

    @Test
    void shouldLetTheLeaderGoLast() {
        List<Long> others = List.of(2L, 3L);
        assertFalse(table.acquireLast(1, others, 3, 10, WAIT, 20));
        table.acquire(2, 3, 20);
        table.release(2, 21);
        assertFalse(table.acquireLast(1, others, 3, 10, WAIT, 22), "3 had none");
        table.acquire(3, 3, 22);
        assertFalse(table.acquireLast(1, others, 3, 10, WAIT, 23), "3 is at it");
        table.release(3, 24);
        assertTrue(table.acquireLast(1, others, 3, 10, WAIT, 25));
        table.release(1, 26);
        assertFalse(table.acquireLast(1, others, 3, 26, WAIT, 27), "those turns were before its own");
    }

    @Test
    void shouldBoundTheLeadersWaitAndSkipUnresponsiveFollowers() {
        assertTrue(table.acquireLast(1, List.of(), 3, 0, WAIT, 0), "no follower responds");
        table.release(1, 1);
        assertTrue(table.acquireLast(1, List.of(2L, 3L), 3, 1, !WAIT, 2), "the wait has timed out");
        table.release(1, 3);
        table.acquire(2, 3, 4);
        assertFalse(table.acquireLast(1, List.of(2L, 3L), 3, 3, !WAIT, 5), "two at once would be a majority");
    }
}
