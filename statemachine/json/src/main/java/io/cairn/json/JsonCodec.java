package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;

/**
 * A codec that converts records and beans to and from JSON, by the conventions of Jackson. For new code, use {@link RecordCodec}, which stores only the components of a record. The codec guarantees that values survive a round
 * trip. {@link #of(Class)} rejects a type for which this is not possible, and names the offending component.
 * Thread-safe.
 *
 * <pre>{@code
 * record Deposit(String account, long amount) {}
 *
 * JsonCodec<Deposit> codec = JsonCodec.of(Deposit.class);
 * Bytes json = codec.encode(new Deposit("ana", 10));
 * Deposit deposit = codec.decode(json);
 * }</pre>
 *
 * <p>A component may have any of these types:
 *
 * <ul>
 *   <li>A primitive, a string, a big number, an enum, a UUID, a URI, a type from {@code java.time}, or {@link Bytes}.
 *   <li>A record, a sealed interface of records, or a class whose fields all have a getter and a setter.
 *   <li>An array, list, set, map or {@code Optional} of supported types. A null {@code Optional} is decoded as empty.
 *       Decoded sets and maps are equal to the originals, but do not keep their iteration order.
 *   <li>{@code Object}, if it contains only strings, booleans, numbers, lists and maps with string keys. Its numbers
 *       must be finite, and must not be BigDecimal. They are decoded as Integer, Long, BigInteger or Double.
 * </ul>
 *
 * <p>A record that implements a sealed interface is wrapped in an object whose only key is the simple name of the
 * record's class. For example, a {@code Deposit} that implements a sealed interface is written as {@code {"Deposit":
 * {"account": "ana", "amount": 10}}}. Maps are sorted by key, and sets by the JSON of their elements, so that every JVM
 * writes the same bytes. A {@link java.util.SortedMap} is written in the order of its own comparator.
 *
 * <p>You can add and remove components over time. A missing component is decoded as null, 0 or false. An unknown
 * component is ignored unless the codec is {@link #strict}. To rename a component, annotate it with {@code @JsonAlias}
 * and its old name.
 *
 * @param <V> the type of the values
 */
public final class JsonCodec<V> implements Codec<V> {
    private static final ClassValue<JsonCodec<Object>> OF_REQUEST = new ClassValue<>() {
        @Override
        protected JsonCodec<Object> computeValue(Class<?> type) {
            return of(JsonMapping.MAPPER.constructType(type));
        }
    };

    private static final ClassValue<Optional<JsonCodec<Object>>> OF_RESULT = new ClassValue<>() {
        @Override
        protected Optional<JsonCodec<Object>> computeValue(Class<?> type) {
            return RequestCodecs.resultType(JsonMapping.MAPPER.constructType(type))
                    .map(JsonCodec::of);
        }
    };

    private final @Nullable RecordCodec<V> strict;
    private final ObjectReader reader;
    private final TypeCheck check;

    private JsonCodec(ObjectReader reader, TypeCheck check, @Nullable RecordCodec<V> strict) {
        this.strict = strict;
        this.check = check;
        this.reader = reader;
    }

    /**
     * Returns the codec for a record, a sealed interface of records, or another type without type parameters.
     *
     * @throws IllegalArgumentException if a value of the type would not survive a round trip. The message names the
     *     component.
     */
    public static <V> JsonCodec<V> of(Class<V> type) {
        return of(JsonMapping.MAPPER.constructType(type));
    }

    static <V> JsonCodec<V> of(JavaType type) {
        return new JsonCodec<>(JsonMapping.MAPPER.readerFor(type), new TypeCheck(type), null);
    }

    static JsonCodec<Object> ofRequest(Class<?> type) {
        return OF_REQUEST.get(type);
    }

    static Optional<JsonCodec<Object>> ofResult(Class<?> request) {
        return OF_RESULT.get(request);
    }

    /**
     * Returns a codec that behaves like the {@link RecordCodec} of this type.
     *
     * @throws IllegalArgumentException if that codec does not support the type
     */
    @Preview
    public JsonCodec<V> strict() {
        return new JsonCodec<>(reader, check, RecordCodec.of(reader.getValueType()));
    }

    JsonCodec<V> failingOnUnknown() {
        return new JsonCodec<>(reader.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES), check, null);
    }

    /** Returns the largest number of components of a record in this type. */
    int componentsMax() {
        return check.componentsMax();
    }

    /**
     * Encodes a value as JSON.
     *
     * @throws IllegalArgumentException if a component that is declared as {@code Object} or as a superclass contains a
     *     value that would not survive a round trip
     */
    @Override
    public Bytes encode(V value) {
        if (strict != null) {
            return strict.encode(value);
        }
        // Write first, because writing detects a value that contains itself.
        Bytes json = JsonMapping.write(value);
        check.checkValue(value);
        return json;
    }

    /**
     * Decodes a value from JSON.
     *
     * @throws IllegalArgumentException if the bytes are not valid JSON for this type, or are the JSON literal null. If
     *     Jackson reported the error, its exception is the cause.
     */
    @Override
    public V decode(Bytes bytes) {
        if (strict != null) {
            return strict.decode(bytes);
        }
        V value = decodeNullable(bytes);
        if (value == null) {
            throw new IllegalArgumentException(expected() + ", not null");
        }
        return value;
    }

    @Nullable
    V decodeNullable(Bytes bytes) {
        try {
            return reader.readValue(bytes.unsafeArray());
        } catch (JacksonException e) {
            throw new IllegalArgumentException(expected() + ": " + e.getOriginalMessage(), e);
        }
    }

    private String expected() {
        Class<?> type = reader.getValueType().getRawClass();
        if (!type.isSealed()) {
            return "expected the JSON of " + type.getSimpleName();
        }
        return Variants.of(type).stream()
                .map(one -> "{\"" + Variants.nameOf(one) + "\": {...}}")
                .sorted()
                .collect(Collectors.joining(" or ", "expected ", ""));
    }
}
