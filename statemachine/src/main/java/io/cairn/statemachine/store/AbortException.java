package io.cairn.statemachine.store;

import io.cairn.statemachine.command.Outcome;
import java.util.function.LongFunction;

/** Undoes a command like a {@link RejectionException}, but with an outcome that the client's session remembers. */
final class AbortException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LongFunction<Outcome> outcome;

    /** @param outcome given the revision after the command was undone */
    AbortException(LongFunction<Outcome> outcome) {
        super(null, null, false, false);
        this.outcome = outcome;
    }

    Outcome outcome(long revision) {
        return outcome.apply(revision);
    }
}
