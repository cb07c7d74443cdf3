package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Request;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/**
 * The codecs of one class of commands, queries or timers of a {@link TypedJsonMachine}.
 *
 * @param own reads the request with or without its name
 * @param named writes the request with its name, so that it cannot be confused with another class with the same components
 * @param result the codec for the result, or null if the class has no result. A client may be older than the state
 *     machine, so it skips unknown components.
 */
record RequestCodecs(
        RecordCodec<Object> own,
        RecordCodec<Object> named,
        @Nullable RecordCodec<Object> result) {
    private static final Bytes NULL = Bytes.utf8("null");

    private static final ClassValue<RequestCodecs> CACHE = new ClassValue<>() {
        @Override
        protected RequestCodecs computeValue(Class<?> type) {
            JavaType own = Encodings.TYPES.constructType(type);
            return new RequestCodecs(
                    RecordCodec.of(own),
                    new RecordCodec<>(type.getSimpleName(), Encodings.named(own), false),
                    resultType(own)
                            .map(result -> RecordCodec.of(result).ignoringUnknown())
                            .orElse(null));
        }
    };

    /** @throws IllegalArgumentException if {@link RecordCodec#of} rejects the class or its result */
    static RequestCodecs of(Class<?> type) {
        return CACHE.get(type);
    }

    private static Optional<JavaType> resultType(JavaType request) {
        return Stream.of(request.findTypeParameters(Request.class))
                .filter(result -> !result.hasRawClass(Void.class))
                .findFirst();
    }

    Bytes encodeResult(@Nullable Object value) {
        return result == null || value == null ? NULL : result.encode(value);
    }

    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"
    }) // The result is null only if the state machine returned null.
    <R> R decodeResult(Bytes json) {
        return (R) (result == null ? null : result.decodeNullable(json, Long.MAX_VALUE));
    }
}
