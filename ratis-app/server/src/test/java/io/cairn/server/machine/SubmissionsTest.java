package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.ProposalLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The members never report whether they have a state machine. */
class SubmissionsTest {
    private final SimulatedTime time = new SimulatedTime();
    private static final Proposals NEVER = (command, requester) -> fail("proposed");

    private final Submissions submissions =
            new Submissions(() -> new Activation.Obstacle(new UnavailableException(Reason.NOT_SENT), false), 100, time);

    private static Reason reason(CompletableFuture<?> outcome) {
        Throwable failure = outcome.handle((result, thrown) -> thrown).getNow(null);
        return assertInstanceOf(UnavailableException.class, failure).reason();
    }

    @Test
    void shouldFailEachWaitingCommandAtItsOwnDeadlineOrAtTheStop() {
        CompletableFuture<?> first = submissions.submit(Bytes.EMPTY, NEVER);
        time.advance(ProposalLimits.REQUEST_TIMEOUT.minusSeconds(1));
        CompletableFuture<?> second = submissions.submit(Bytes.EMPTY, NEVER);
        assertFalse(first.isDone());

        time.advance(Duration.ofSeconds(2));
        submissions.release();
        assertEquals(Reason.NOT_SENT, reason(first));
        assertFalse(second.isDone());

        submissions.close();
        assertEquals(Reason.STOPPED, reason(second));
    }
}
