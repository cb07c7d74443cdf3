package io.cairn.store.command;

/**
 * A truncated or garbled batch. The leader rejects it when another peer proposes it; at apply time it causes a
 * {@link io.cairn.store.model.FaultException}.
 */
public sealed class MalformedBatchException extends Exception permits UnknownCommandException {
    private static final long serialVersionUID = 1L;

    public MalformedBatchException(String message) {
        super(message);
    }

    public MalformedBatchException(String message, Throwable cause) {
        super(message, cause);
    }
}
