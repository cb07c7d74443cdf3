package io.cairn.store.entry;

import io.cairn.store.model.Outcome.Reason;

/** Aborts a command from any depth of transaction nesting. */
public final class CommandRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    public CommandRejectedException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** Rejects the command unless the condition holds. */
    public static void require(boolean condition, Reason otherwise) {
        if (!condition) {
            throw new CommandRejectedException(otherwise);
        }
    }
}
