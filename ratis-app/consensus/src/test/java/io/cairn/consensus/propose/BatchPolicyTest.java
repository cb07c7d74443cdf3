package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests how long the leader waits to fill a batch. {@link ProposerTest} and {@link GroupCommitTest} cover overlapping
 * batches and distant peers.
 */
class BatchPolicyTest {
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    private final BatchPolicy policy = BatchPolicy.ofLeader();
    private long now = -MILLISECOND;

    private void roundTrip(int sent, int queuedMeanwhile, long millis) {
        long since = now;
        policy.sent(sent, 0, since);
        now += millis * MILLISECOND;
        policy.completed(sent, 0, since, queuedMeanwhile, now);
    }

    @Test
    void shouldWaitForSevenEighthsOfTheClients() {
        roundTrip(40, 24, 1);
        assertEquals(2 * MILLISECOND, policy.remaining(0, 55, 0, now));
        assertEquals(0, policy.remaining(0, 56, 0, now));
    }

    @Test
    void shouldNotWaitLongerThanItsMaximumAfterASlowRoundTrip() {
        roundTrip(40, 0, 500);
        assertEquals(ProposalLimits.LINGER.toNanos(), policy.remaining(0, 1, 0, now));
        assertEquals(0, policy.remaining(0, 1, 0, now + 2 * ProposalLimits.LINGER.toNanos()));
    }

    @Test
    void shouldNotWaitForAHandfulOfClients() {
        roundTrip(2, 1, 1);
        assertEquals(0, policy.remaining(0, 1, 0, now));
    }

    @Test
    void shouldNotHoldBackManyCommandsOrLargeOnes() {
        roundTrip(1000, 0, 1);
        assertEquals(0, policy.remaining(0, ProposalLimits.LINGER_COMMANDS_MAX, 0, now));
        assertEquals(0, policy.remaining(0, 1, ProposalLimits.LINGER_BYTES_MAX, now));
    }

    @Test
    void shouldContinueLingeringDespiteOccasionalMisses() {
        for (int round = 0; round < 100; round++) {
            boolean miss = round % 3 == 0;
            now += miss ? 50 * MILLISECOND : MILLISECOND;
            roundTrip(miss ? 30 : 64, miss ? 34 : 0, 1);
            assertTrue(policy.remaining(0, 1, 0, now) > 0, "round " + round);
        }
    }

    /** Ten commands arrive each millisecond, however long the responses take. */
    @Test
    void shouldSeldomDelayCommandsThatArriveIndependently() {
        long start = now;
        long waitedMillis = 0;
        int waiting = 10;
        while (now - start < TimeUnit.SECONDS.toNanos(10)) {
            roundTrip(waiting, 10, 1);
            for (waiting = 10; policy.remaining(0, waiting, 0, now) > 0; waiting += 10) {
                now += MILLISECOND;
                waitedMillis++;
            }
        }
        assertTrue(waitedMillis < 500, waitedMillis + " ms of 10 s");
        assertTrue(waitedMillis > 100, "it tries again after each pause, but waited only " + waitedMillis + " ms");
    }
}
