package io.cairn.log.propose;

import io.cairn.log.Requester;
import io.cairn.log.UnavailableException;
import io.cairn.log.WriteTrace;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Outcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A command and the future for its outcome.
 *
 * @param trace null if not traced
 */
record PendingCommand(
        Command command,
        Requester requester,
        int bytes,
        long deadlineNanos,
        CompletableFuture<Outcome> outcome,
        @Nullable WriteTrace trace) {
    boolean expired(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Returns false if the command was already completed. */
    boolean fail(UnavailableException.Reason reason) {
        if (trace != null) {
            trace.failed(reason);
        }
        return outcome.completeExceptionally(new UnavailableException(reason));
    }
}
