package io.cairn.log.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.UnavailableException;
import io.cairn.log.apply.AppliedEntries;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.Principal;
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
    private static final Command NESTED = new Command.UserCommand(
            new Principal("ana", 1),
            new Command.SessionWrite(
                    new Command.RequestId(1, 1, 1), new Operation.Txn(List.of(), List.of(), List.of(TRIM))));

    private final List<Command> proposed = new ArrayList<>();
    private final CompletableFuture<View> read = new CompletableFuture<>();
    private int version = ClusterVersion.INITIAL;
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
    void shouldPassOlderCommandsWithoutARead() {
        assertTrue(gate.propose(new Command.Compact(1)).isDone());
    }

    @Test
    void shouldRefuseANewerOperationWhereverItIsNested() throws IOException {
        CompletableFuture<Outcome> outcome = gate.propose(NESTED);
        catchUp();
        assertEquals(UnavailableException.Reason.NOT_FINALIZED, refusal(outcome));
    }

    @Test
    void shouldAdmitItIfThisPeerOnlyLaggedBehindTheUpgrade() throws IOException {
        gate.propose(TRIM);
        version = ClusterVersion.LOGS;
        catchUp();
        assertEquals(List.of(TRIM), proposed);
    }

    @Test
    void shouldReportThatNothingWasSentIfTheReadTimesOut() {
        read.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        assertEquals(UnavailableException.Reason.NOT_SENT, refusal(gate.propose(TRIM)));
    }
}
