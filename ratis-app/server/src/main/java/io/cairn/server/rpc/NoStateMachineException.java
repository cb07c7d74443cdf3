package io.cairn.server.rpc;

/** A command or a query changed nothing, because the cluster has no active state machine. The message says why. */
public final class NoStateMachineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoStateMachineException(String reason) {
        super(reason, null, false, false);
    }
}
