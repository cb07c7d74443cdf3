package io.cairn.json;

import io.cairn.statemachine.Rejection;
import java.util.function.Supplier;

/** Decodes what clients send to a state machine. Bad input becomes a {@link Rejection}. */
final class Requests {
    private Requests() {}

    static Rejection tooLarge(long limit) {
        return new Rejection("the request would take more than " + limit
                + " bytes of memory once it is decoded; split it, or raise --memory-limit on all peers");
    }

    static <V> V decode(Supplier<V> decoding) {
        try {
            return decoding.get();
        } catch (IllegalArgumentException malformed) {
            throwIfFatal(malformed);
            for (Throwable cause = malformed; cause != null; cause = cause.getCause()) {
                if (cause instanceof Rejection byConstructor) {
                    throw byConstructor;
                }
            }
            throw new Rejection(String.valueOf(malformed.getMessage()));
        }
    }

    /** Jackson wraps JVM errors such as OutOfMemoryError. They must not become a result, because they may occur on one peer only. */
    static void throwIfFatal(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof VirtualMachineError error) {
                throw error;
            }
        }
    }
}
