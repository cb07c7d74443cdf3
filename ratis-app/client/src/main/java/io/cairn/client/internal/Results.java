package io.cairn.client.internal;

import io.cairn.client.CairnException;
import io.cairn.common.Bytes;
import java.util.function.Function;

/** Decodes the results of the state machine for the client and for embedded peers. */
public final class Results {
    private Results() {}

    /**
     * Decodes the result of a command.
     *
     * @throws CairnException if the result cannot be decoded. The exception reports that the command was applied, so
     * that the caller does not retry it
     */
    public static <R> R ofCommand(Bytes result, Function<Bytes, R> decoder) {
        try {
            return decoder.apply(result);
        } catch (RuntimeException e) {
            throw new CairnException(
                    CairnException.Kind.INTERNAL,
                    CairnException.Applied.YES,
                    "the command was applied, but its result cannot be decoded: " + e.getMessage(),
                    e);
        }
    }
}
