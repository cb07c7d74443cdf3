package io.cairn.consensus;

import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;

/** The interface through which services submit commands. Thread-safe; never blocks. */
public interface Proposals {
    /**
     * Proposes a command. The future completes when this peer has applied the command, or fails with
     * {@link UnavailableException}. The future may complete on the apply thread: callbacks must be quick or use their
     * own executor.
     *
     * @param requester the client that the command is queued for. If it cancels before the command is sent, the command
     *     is dropped
     */
    CompletableFuture<Outcome> propose(Envelope sent, Requester requester);

    /** Proposes a command without a user and a request ID. */
    default CompletableFuture<Outcome> propose(Command command, Requester requester) {
        return propose(Envelope.of(command), requester);
    }

    /** Proposes a command on behalf of {@link Requester#LOCAL}. */
    default CompletableFuture<Outcome> propose(Command command) {
        return propose(command, Requester.LOCAL);
    }
}
