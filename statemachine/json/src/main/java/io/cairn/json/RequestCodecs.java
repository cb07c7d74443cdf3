package io.cairn.json;

import io.cairn.common.Bytes;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/**
 * The codecs of one class of commands, queries or timers.
 *
 * @param result the codec for the result, or null if the class has no result
 */
record RequestCodecs(JsonCodec<Object> own, @Nullable JsonCodec<Object> result) {
    private static final Bytes NULL = Bytes.utf8("null");

    private static final ClassValue<RequestCodecs> CACHE = new ClassValue<>() {
        @Override
        protected RequestCodecs computeValue(Class<?> type) {
            JavaType own = JsonMapping.MAPPER.constructType(type);
            JavaType[] result = own.findTypeParameters(JsonRequest.class);
            return new RequestCodecs(
                    JsonCodec.of(own),
                    result.length == 0 || result[0].hasRawClass(Void.class) ? null : JsonCodec.of(result[0]));
        }
    };

    /** @throws IllegalArgumentException if {@link JsonCodec#of} rejects the class or its result */
    static RequestCodecs of(Class<?> type) {
        return CACHE.get(type);
    }

    Bytes encode(Object request) {
        return own.encode(request);
    }

    /**
     * Like {@link #encode}, but always includes the name of the class, so that the request cannot be confused with
     * another class with the same components.
     */
    Bytes encodeNamed(Object request) {
        Bytes json = encode(request);
        Class<?> type = request.getClass();
        return Variants.isVariant(type)
                ? json
                : Bytes.utf8("{" + JsonMapping.write(Variants.nameOf(type)).text() + ":" + json.text() + "}");
    }

    Bytes encodeResult(@Nullable Object value) {
        return result == null || value == null ? NULL : result.encode(value);
    }

    @Nullable
    Object decodeResult(Bytes json) {
        return result == null ? null : result.decodeNullable(json);
    }
}
