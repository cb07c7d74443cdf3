package io.cairn.log.application;

/** A command was rejected before it reached the log, because a peer has no state machine to apply it with. */
public final class NoStateMachineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoStateMachineException(String peer) {
        super(peer + " was started without a state machine", null, false, false);
    }
}
