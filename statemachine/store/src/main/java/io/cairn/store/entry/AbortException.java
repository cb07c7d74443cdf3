package io.cairn.store.entry;

import io.cairn.statemachine.Rejection;
import io.cairn.store.model.Outcome;
import java.util.function.LongFunction;

/**
 * Rolls back a command like a {@link CommandRejectedException}, but with an outcome that the client's session remembers.
 */
public final class AbortException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LongFunction<Outcome> outcome;

    /**
     * Creates an exception without a stack trace.
     *
     * @param outcome a function that creates the outcome from the store's revision after the command was undone
     */
    public AbortException(LongFunction<Outcome> outcome) {
        super(null, null, false, false);
        this.outcome = outcome;
    }

    /**
     * Returns an exception that rejects the command with a reason for the client, as a state machine can.
     *
     * <p>The client's session stores the reason in a row that the peers compare. Rewording a reason therefore needs a
     * new cluster version. Otherwise old and new peers would diverge during a rolling upgrade.
     */
    public static AbortException rejecting(String reason) {
        return new AbortException(revision -> new Outcome.Failed(revision, new Rejection(reason)));
    }

    public Outcome outcome(long revision) {
        return outcome.apply(revision);
    }
}
