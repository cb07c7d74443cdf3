package io.cairn.common;

/**
 * A command or a query for a state machine. A request defines its own encoding and the type of its result. Clients,
 * embedded peers and {@code MachineTester} all accept one. {@code io.cairn.json.JsonCommand} and {@code JsonQuery}
 * implement both methods for records.
 *
 * @param <R> the type of the result
 */
public interface Request<R> {
    /** Returns the bytes that the state machine receives. */
    Bytes encoded();

    /** Decodes the bytes that the state machine has returned. */
    R decodeResult(Bytes result);
}
