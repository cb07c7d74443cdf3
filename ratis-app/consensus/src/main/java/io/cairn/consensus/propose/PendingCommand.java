package io.cairn.consensus.propose;

import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.WriteTrace;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A command and the future for its outcome.
 *
 * @param trace null if not traced
 */
record PendingCommand(
        Envelope command,
        Requester requester,
        int bytes,
        long deadlineNanos,
        CompletableFuture<Outcome> outcome,
        @Nullable WriteTrace trace) {
    boolean expired(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Fails the command. Returns false if the command was already completed. */
    boolean fail(UnavailableException.Reason reason) {
        if (trace != null) {
            trace.failed(reason);
        }
        return outcome.completeExceptionally(new UnavailableException(reason));
    }
}
