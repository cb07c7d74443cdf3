package io.cairn.log.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.UnavailableException;
import io.cairn.log.apply.AppliedEntries;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionGateTest {
    private static final Operation.Trim TRIM = new Operation.Trim("orders", 1);

    private final List<Command> proposed = new ArrayList<>();
    private final CompletableFuture<View> read = new CompletableFuture<>();
    private int version = ClusterVersion.requiredBy(TRIM) - 1;
    private final VersionGate gate = new VersionGate(() -> version, () -> read, (command, requester) -> {
        proposed.add(command);
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    });

    @TempDir
    Path directory;

    private void catchUp() throws IOException {
        try (AppliedEntries entries = new AppliedEntries(directory)) {
            read.complete(entries.store().view());
        }
    }

    private UnavailableException.Reason refusal(CompletableFuture<Outcome> outcome) {
        assertEquals(List.of(), proposed);
        return ((UnavailableException)
                        assertThrows(CompletionException.class, outcome::join).getCause())
                .reason();
    }

    @Test
    void shouldPassAnAllowedCommandWithoutARead() {
        version = ClusterVersion.requiredBy(TRIM);

        assertTrue(gate.propose(TRIM).isDone());
    }

    @Test
    void shouldRefuseACommandOfAHigherVersion() throws IOException {
        CompletableFuture<Outcome> outcome = gate.propose(TRIM);
        catchUp();
        assertEquals(UnavailableException.Reason.NOT_FINALIZED, refusal(outcome));
    }

    @Test
    void shouldAdmitItIfThisPeerOnlyLaggedBehindTheUpgrade() throws IOException {
        gate.propose(TRIM);
        version = ClusterVersion.requiredBy(TRIM);
        catchUp();
        assertEquals(List.of(TRIM), proposed);
    }

    @Test
    void shouldReportThatNothingWasSentIfTheReadTimesOut() {
        read.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        assertEquals(UnavailableException.Reason.NOT_SENT, refusal(gate.propose(TRIM)));
    }
}
