package io.cairn.statemachine.store;

import io.cairn.statemachine.command.Outcome.Reason;

/** Aborts a command from any depth of transaction nesting. */
final class RejectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    RejectionException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    Reason reason() {
        return reason;
    }
}
