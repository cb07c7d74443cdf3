package io.cairn.consensus.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.UnavailableException;
import io.cairn.store.command.Command;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class VersionGateTest {
    private static final Trim TRIM = new Trim("orders", 1);

    private final List<Command> proposed = new ArrayList<>();
    private final CompletableFuture<Long> read = new CompletableFuture<>();
    private int version = TRIM.terms().clusterVersion() - 1;
    private final VersionGate gate = new VersionGate(() -> version, () -> read, (command, requester) -> {
        proposed.add(command.command());
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    });

    private UnavailableException.Reason refusal(CompletableFuture<Outcome> outcome) {
        assertEquals(List.of(), proposed);
        return ((UnavailableException)
                        assertThrows(CompletionException.class, outcome::join).getCause())
                .reason();
    }

    @Test
    void shouldPassAnAllowedCommandWithoutARead() {
        version = TRIM.terms().clusterVersion();

        assertTrue(gate.propose(TRIM).isDone());
    }

    @Test
    void shouldRejectACommandOfAHigherVersion() {
        CompletableFuture<Outcome> outcome = gate.propose(TRIM);
        read.complete(1L);
        assertEquals(UnavailableException.Reason.NOT_FINALIZED, refusal(outcome));
    }

    @Test
    void shouldAdmitItIfThisPeerOnlyLaggedBehindTheUpgrade() {
        gate.propose(TRIM);
        version = TRIM.terms().clusterVersion();
        read.complete(1L);
        assertEquals(List.of(TRIM), proposed);
    }

    @Test
    void shouldReportThatNothingWasSentIfTheReadTimesOut() {
        read.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        assertEquals(UnavailableException.Reason.NOT_SENT, refusal(gate.propose(TRIM)));
    }
}
