package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Decodes what clients send to a state machine. Bad input becomes a {@link Rejection}. */
final class Requests {
    /** The minimum heap usage per JSON token. An empty object has two tokens, and a number has one. */
    private static final int TOKEN_BYTES = 16;

    /**
     * The size up to which a command is decoded without counting its tokens. A command has at most one token per byte,
     * so a command of this size fits even the lowest memory limit.
     */
    private static final int UNCHECKED_BYTES_MAX = 64 << 10;

    private Requests() {}

    /**
     * Decodes a command after checking that it fits into memory. A command such as a list of empty objects takes many
     * times its encoded size once it is decoded, and exhausting the heap would suspend the state machine.
     */
    static <V> V decodeCommand(JsonCodec<V> codec, Bytes json, Transaction transaction) {
        if (json.length() > UNCHECKED_BYTES_MAX) {
            long tokensMax = memoryLimit(transaction) / TOKEN_BYTES;
            if (json.length() > tokensMax && hasMoreTokens(json, tokensMax)) {
                throw new Rejection("the command has more than " + tokensMax
                        + " JSON tokens; split it, or raise --memory-limit on all peers");
            }
        }
        return decode(codec, json);
    }

    private static long memoryLimit(Transaction transaction) {
        try {
            return transaction.memoryLimit();
        } catch (NoSuchMethodError onCairn10) {
            // This library is stored with the state machine's code, so during an upgrade it also runs on Cairn 1.0,
            // which lacks this method. Returning no limit matches the newer peers, which have no limit until the
            // upgrade is finalized.
            return Long.MAX_VALUE;
        }
    }

    private static boolean hasMoreTokens(Bytes json, long limit) {
        try (JsonParser parser = JsonMapping.MAPPER.createParser(json.unsafeArray())) {
            long tokens = 0;
            while (tokens <= limit && parser.nextToken() != null) {
                tokens++;
            }
            return tokens > limit;
        } catch (JacksonException reportedWhenDecoded) {
            return false;
        }
    }

    static <V> V decode(JsonCodec<V> codec, Bytes json) {
        try {
            return codec.decode(json);
        } catch (IllegalArgumentException malformed) {
            for (Throwable cause = malformed; cause != null; cause = cause.getCause()) {
                if (cause instanceof Rejection byConstructor) {
                    throw byConstructor;
                }
                // Jackson also wraps JVM errors such as OutOfMemoryError. They must not become a rejection, because
                // they may occur on one peer only.
                if (cause instanceof VirtualMachineError error) {
                    throw error;
                }
            }
            throw new Rejection(String.valueOf(malformed.getMessage()));
        }
    }
}
