package io.cairn.client;

import io.cairn.common.Preview;

/**
 * Thrown by the handler of a {@link CursorConsumer} if further attempts cannot succeed. The record then becomes a
 * {@link DeadLetter} immediately.
 */
@Preview
public final class NonRetryableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is stored in the dead letter. */
    public NonRetryableException(String message) {
        super(message);
    }

    /** Creates an exception whose message and cause are stored in the dead letter. */
    public NonRetryableException(String message, Throwable cause) {
        super(message, cause);
    }
}
