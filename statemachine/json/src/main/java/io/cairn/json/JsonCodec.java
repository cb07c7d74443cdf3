package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;

/**
 * Converts records to and from JSON, without annotations. A value comes back as it was written: a type for which that is not so is refused when
 * its codec is created, with the name of the component. Thread-safe.
 *
 * <p>A component may be a primitive, a string, a big number, an enum, a UUID, a URI, a type of {@code java.time}, {@link Bytes}, a record, a
 * sealed interface of records, a class whose fields all have a getter and a setter, or an array, list, set, map or {@code Optional} of those.
 * A component of type {@code Object} may hold strings, booleans, numbers, lists and maps with string keys; its numbers come back as Integer,
 * Long, BigInteger or Double. A null {@code Optional} comes back empty, and sets and maps come back equal, but not in their own order.
 *
 * <p>A record that implements a sealed interface is wrapped in an object with its simple name as the only key:
 * {@code {"Deposit": {"account": "ana", "amount": 10}}}. Maps are written in the order of their keys, and sets in the order of their elements'
 * JSON, so that every JVM writes the same bytes.
 *
 * <p>Records may gain and lose components over time: a missing component is decoded as null, 0 or false, and an unknown one is ignored unless
 * the codec is {@link #strict}. To rename a component, give it a {@code @JsonAlias} with its old name.
 */
public final class JsonCodec<V> implements Codec<V> {
    private final ObjectReader reader;
    private final TypeCheck check;

    private JsonCodec(ObjectReader reader, TypeCheck check) {
        this.check = check;
        this.reader = reader;
    }

    /**
     * Returns the codec for a record, a sealed interface of records, or another type without type parameters.
     *
     * @throws IllegalArgumentException if a value of the type would not come back as it was written; the message names the component
     */
    public static <V> JsonCodec<V> of(Class<V> type) {
        return of(JsonMapping.MAPPER.constructType(type));
    }

    static <V> JsonCodec<V> of(JavaType type) {
        return new JsonCodec<>(JsonMapping.MAPPER.readerFor(type), new TypeCheck(type));
    }

    /** Returns a codec that fails on an unknown component. It notices a typing error in a command, and stored data whose component was renamed. */
    @Preview
    public JsonCodec<V> strict() {
        return new JsonCodec<>(reader.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES), check);
    }

    /** Returns a codec that reads the value from an object with this name as its only key. */
    JsonCodec<V> wrappedIn(String name) {
        return new JsonCodec<>(reader.withRootName(name), check);
    }

    /** @throws IllegalArgumentException if a component that is declared as {@code Object} or as a superclass holds a value that would not come back */
    @Override
    public Bytes encode(V value) {
        // Writing comes first, since it notices a value that contains itself.
        Bytes json = JsonMapping.write(value);
        check.checkValue(value);
        return json;
    }

    /**
     * @throws IllegalArgumentException if the bytes are not the JSON of such a value; the cause is Jackson's exception
     */
    @Override
    public V decode(Bytes bytes) {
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
