package io.cairn.store.command;

/** A batch from a newer peer, with a format version or tag unknown to this build. Such a batch must never be skipped. */
public final class UnknownCommandException extends MalformedBatchException {
    private static final long serialVersionUID = 1L;

    public UnknownCommandException(String message) {
        super(message);
    }
}
