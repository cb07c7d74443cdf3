package io.cairn.log.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.snapshot.TurnService.TurnTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnTableTest {
    private static final boolean PATIENT = true;
    private final TurnTable schedule = new TurnTable();

    @Test
    void shouldGiveAMinorityOfThreeATurn() {
        assertTrue(schedule.ask(1, 3, 0));
        assertTrue(schedule.ask(1, 3, 0), "it is its turn still");
        assertFalse(schedule.ask(2, 3, 0));
        schedule.over(1, 1);
        assertTrue(schedule.ask(2, 3, 1));
    }

    @Test
    void shouldGiveAMinorityOfFiveATurn() {
        assertTrue(schedule.ask(1, 5, 0));
        assertTrue(schedule.ask(2, 5, 0));
        assertFalse(schedule.ask(3, 5, 0));
    }

    @Test
    void shouldGiveALonePeerItsTurn() {
        assertTrue(schedule.askLast(1, List.of(), 1, 0, PATIENT, 0));
    }

    @Test
    void shouldTakeTheTurnFromWhoDiedInIt() {
        assertTrue(schedule.ask(1, 3, 0));
        long dead = TransferLimits.TURN_MAX.toNanos();
        assertFalse(schedule.ask(2, 3, dead));
        assertTrue(schedule.ask(2, 3, dead + 1));
    }

    @Test
    void shouldLetTheLeaderGoLast() {
        List<Long> others = List.of(2L, 3L);
        assertFalse(schedule.askLast(1, others, 3, 10, PATIENT, 20));
        schedule.ask(2, 3, 20);
        schedule.over(2, 21);
        assertFalse(schedule.askLast(1, others, 3, 10, PATIENT, 22), "3 had none");
        schedule.ask(3, 3, 22);
        assertFalse(schedule.askLast(1, others, 3, 10, PATIENT, 23), "3 is at it");
        schedule.over(3, 24);
        assertTrue(schedule.askLast(1, others, 3, 10, PATIENT, 25));
        schedule.over(1, 26);
        assertFalse(schedule.askLast(1, others, 3, 26, PATIENT, 27), "those turns were before its own");
    }

    @Test
    void shouldNotLetTheLeaderWaitForWhoDoesNotAnswerNorForEver() {
        assertTrue(schedule.askLast(1, List.of(), 3, 0, PATIENT, 0), "nobody answers");
        schedule.over(1, 1);
        assertTrue(schedule.askLast(1, List.of(2L, 3L), 3, 1, !PATIENT, 2), "its patience is over");
        schedule.over(1, 3);
        schedule.ask(2, 3, 4);
        assertFalse(schedule.askLast(1, List.of(2L, 3L), 3, 3, !PATIENT, 5), "two at once would be a majority");
    }
}
