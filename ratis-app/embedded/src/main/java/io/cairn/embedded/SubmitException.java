package io.cairn.embedded;

import io.cairn.common.Bytes;
import io.cairn.log.UnavailableException;
import io.cairn.log.application.NoStateMachineException;
import io.cairn.statemachine.command.Outcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command produced no result from the state machine. {@link #changedNothing} tells whether a retry is safe. */
public final class SubmitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean changedNothing;

    private SubmitException(String message, boolean changedNothing, @Nullable Throwable cause) {
        super(message, cause);
        this.changedNothing = changedNothing;
    }

    /**
     * True if the command had no effect and never will, so it is safe to resubmit. Otherwise it may have been applied,
     * or may be applied later.
     */
    public boolean changedNothing() {
        return changedNothing;
    }

    static void complete(CompletableFuture<Bytes> future, @Nullable Outcome outcome, @Nullable Throwable failure) {
        if (outcome instanceof Outcome.ApplicationResult applied) {
            future.complete(applied.result());
        } else if (outcome instanceof Outcome.Rejected rejected) {
            future.completeExceptionally(new SubmitException("rejected: " + rejected.reason(), true, null));
        } else if (outcome instanceof Outcome.Failed failed) {
            String message = "the command changed nothing, because the state machine threw " + failed.cause();
            future.completeExceptionally(new SubmitException(message, true, failed.cause()));
        } else if (failure instanceof NoStateMachineException missing) {
            future.completeExceptionally(
                    new SubmitException(missing.getMessage() + "; the command was not applied", true, null));
        } else if (failure instanceof UnavailableException unavailable) {
            future.completeExceptionally(of(unavailable));
        } else {
            future.completeExceptionally(new SubmitException("unexpected: " + failure, false, failure));
        }
    }

    private static SubmitException of(UnavailableException unavailable) {
        boolean unknown = switch (unavailable.reason()) {
            case TIMED_OUT, OUTCOME_LOST, LEADER_CHANGED -> true;
            default -> false;
        };
        String rest = unknown ? "; it is unknown whether the command was applied" : "; the command was not applied";
        return new SubmitException(unavailable.reason() + rest, !unknown, unavailable);
    }
}
