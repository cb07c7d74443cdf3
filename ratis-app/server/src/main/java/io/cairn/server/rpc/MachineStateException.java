package io.cairn.server.rpc;

/**
 * The state machine is not in a state that allows the request, which has changed nothing. The message gives the reason.
 */
public final class MachineStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MachineStateException(String reason) {
        super(reason, null, false, false);
    }
}
