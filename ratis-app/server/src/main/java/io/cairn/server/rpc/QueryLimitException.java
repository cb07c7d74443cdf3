package io.cairn.server.rpc;

/** A query took too long or returned too much, or was not started because earlier queries have not ended. */
public final class QueryLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public QueryLimitException(String message) {
        super(message);
    }
}
