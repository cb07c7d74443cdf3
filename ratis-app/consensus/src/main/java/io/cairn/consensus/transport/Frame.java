package io.cairn.consensus.transport;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;

/**
 * One message on a connection.
 *
 * @param type an {@link RpcMethod}'s ordinal for a request, otherwise one of the negative constants
 * @param id the request's ID, which the caller chooses and the response repeats
 */
record Frame(int type, int id, byte[] body) {
    static final int RESPONSE = -1;

    /** The body is a message in UTF-8. */
    static final int FAILURE = -2;

    static final int KEEP_ALIVE = -3;

    /** The id of a request that gets no response. */
    static final int ONE_WAY = 0;

    static Frame failure(int id, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return new Frame(FAILURE, id, String.valueOf(cause.getMessage()).getBytes(StandardCharsets.UTF_8));
    }
}
