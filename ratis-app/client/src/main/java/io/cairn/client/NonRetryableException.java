package io.cairn.client;

import io.cairn.client.internal.engine.Failure;
import io.cairn.common.Codec;

/**
 * Thrown by the handler of a {@link CursorConsumer} if further attempts cannot succeed. The record then becomes a
 * {@link DeadLetter} immediately.
 */
public final class NonRetryableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Decodes a record for a handler.
     *
     * @throws NonRetryableException if the codec throws, because the value is malformed and will not change. If the
     *     codec's exception is, or is caused by, a {@link TypeNotPresentException}, this method throws that exception instead. The value
     *     then has a component, type or constant that only newer code knows, and must wait for it.
     */
    public static <V> V decode(LogRecord record, Codec<V> codec) {
        try {
            return record.value(codec);
        } catch (RuntimeException e) {
            if (Failure.isNewerValue(e) || Failure.outageIn(e).isPresent()) {
                throw e;
            }
            throw new NonRetryableException("the value cannot be decoded", e);
        }
    }

    /** Creates an exception whose message is stored in the dead letter. */
    public NonRetryableException(String message) {
        super(message);
    }

    /** Creates an exception whose message and cause are stored in the dead letter. */
    public NonRetryableException(String message, Throwable cause) {
        super(message, cause);
    }
}
