package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Decodes what clients send to a state machine. Bad input becomes a {@link Rejection}. */
final class Requests {
    /** The minimum heap usage per JSON token. An empty object has two tokens, and a number has one. */
    private static final int TOKEN_BYTES = 16;

    /** A command that cannot take more heap than this is not checked, because it fits even the lowest memory limit. */
    private static final int UNCHECKED_BYTES_MAX = 1 << 20;

    private Requests() {}

    /**
     * Decodes a command after checking that it fits into memory. A command such as a list of empty objects takes many
     * times its encoded size once it is decoded, and exhausting the heap would suspend the state machine.
     */
    static <V> V decodeCommand(JsonCodec<V> codec, Bytes json, Transaction transaction) {
        // An empty object is decoded as a record with all its components.
        long objectBytes = TOKEN_BYTES + (long) JsonInput.FIELD_BYTES * codec.componentsMax();
        if (json.length() * objectBytes > UNCHECKED_BYTES_MAX && exceeds(json, objectBytes, memoryLimit(transaction))) {
            throw tooLarge(memoryLimit(transaction));
        }
        return decode(() -> codec.decode(json));
    }

    static Rejection tooLarge(long limit) {
        return new Rejection("the request would take more than " + limit
                + " bytes of memory once it is decoded; split it, or raise --memory-limit on all peers");
    }

    static long memoryLimit(Transaction transaction) {
        try {
            return transaction.memoryLimit();
        } catch (NoSuchMethodError onCairn10) {
            // This library is stored with the state machine's code, so during an upgrade it also runs on Cairn 1.0,
            // which lacks this method. Returning no limit matches the newer peers, which have no limit until the
            // upgrade is finalized.
            return Long.MAX_VALUE;
        }
    }

    private static boolean exceeds(Bytes json, long objectBytes, long limit) {
        try (JsonParser parser = JsonMapping.MAPPER.createParser(json.unsafeArray())) {
            long bytes = 0;
            while (bytes <= limit && parser.nextToken() != null) {
                bytes += parser.isExpectedStartObjectToken() ? objectBytes : TOKEN_BYTES;
            }
            return bytes > limit;
        } catch (JacksonException reportedWhenDecoded) {
            return false;
        }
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
