package io.cairn.server.budget;

import org.jspecify.annotations.Nullable;

/** A response could not be kept in memory or in a file. It fails that call only; the message is meant for the client. */
public final class SpoolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SpoolException(String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
    }
}
