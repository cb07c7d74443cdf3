package io.cairn.log.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DigestsTest {
    private static final HashingMachine.Digest OWN = new HashingMachine.Digest(7, Bytes.EMPTY);

    private final Digests digests = new Digests();

    @BeforeEach
    void dispute() {
        digests.add(1, OWN);
        digests.compare(1, 8);
    }

    private void assertGoesOn(int rounds) {
        for (int i = 0; i < rounds; i++) {
            assertEquals(Optional.empty(), digests.endRound(3));
        }
    }

    @Test
    void shouldContinueWhenAMajorityAgrees() {
        digests.compare(1, OWN.hash());
        assertGoesOn(2 * Digests.DISPUTE_ROUNDS_MAX);
    }

    @Test
    void shouldStopAtOnceWhenAllDiffer() {
        digests.compare(1, 9);
        assertEquals(1, digests.endRound(3).orElseThrow().index());
    }

    @Test
    void shouldStopOnAnUnresolvedDisputeHoweverManyEntriesFollow() {
        LongStream.range(0, Digests.KEPT).forEach(i -> digests.add(2 + i, OWN));
        assertEquals(Digests.KEPT, digests.between(0, Long.MAX_VALUE).size());
        assertGoesOn(Digests.DISPUTE_ROUNDS_MAX);
        assertEquals(1, digests.endRound(3).orElseThrow().index());
    }
}
