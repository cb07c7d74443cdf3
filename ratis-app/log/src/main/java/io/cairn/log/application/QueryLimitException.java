package io.cairn.log.application;

/** A query took too long or returned too much, or was not started because earlier ones have not ended. */
public final class QueryLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    QueryLimitException(String message) {
        super(message);
    }
}
