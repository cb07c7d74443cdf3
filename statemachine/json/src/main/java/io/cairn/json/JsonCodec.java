package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Converts records, and whatever else Jackson can convert, to and from JSON. Needs no annotations. Thread-safe.
 *
 * <p>A record that implements a sealed interface is wrapped in an object with its simple name as the only key:
 * {@code {"Deposit": {"account": "ana", "amount": 10}}}. Maps are written in the order of their keys, and sets in the
 * order of their elements' JSON, so that every JVM writes the same bytes.
 *
 * <p>Records may gain and lose components over time: a missing component is decoded as null, 0 or false, and an unknown
 * one is ignored.
 */
public final class JsonCodec<V> implements Codec<V> {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new SealedTypes())
            .addModule(new SimpleModule().addSerializer(Set.class, new OrderedSets()))
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    private final ObjectReader reader;

    private JsonCodec(ObjectReader reader) {
        this.reader = reader;
    }

    /** Returns the codec for a record, a sealed interface of records, or another type without type parameters. */
    public static <V> JsonCodec<V> of(Class<V> type) {
        return new JsonCodec<>(MAPPER.readerFor(type));
    }

    /**
     * Returns a codec that fails on an unknown component, which in a command is more likely a typing error than a new
     * one.
     */
    JsonCodec<V> strict() {
        return new JsonCodec<>(reader.with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
    }

    @Override
    public Bytes encode(V value) {
        return write(value);
    }

    static Bytes write(Object value) {
        return Bytes.unsafeWrap(MAPPER.writeValueAsBytes(Objects.requireNonNull(value, "value")));
    }

    /**
     * @throws IllegalArgumentException if the bytes are not the JSON of such a value; the cause is Jackson's exception
     */
    @Override
    public V decode(Bytes bytes) {
        V value;
        try {
            value = reader.readValue(bytes.unsafeArray());
        } catch (JacksonException e) {
            throw new IllegalArgumentException(expected() + ": " + e.getOriginalMessage(), e);
        }
        if (value == null) {
            throw new IllegalArgumentException(expected() + ", not null");
        }
        return value;
    }

    private String expected() {
        Class<?> type = reader.getValueType().getRawClass();
        if (!type.isSealed()) {
            return "expected the JSON of " + type.getSimpleName();
        }
        return Stream.of(type.getPermittedSubclasses())
                .map(one -> "{\"" + one.getSimpleName() + "\": {...}}")
                .sorted()
                .collect(Collectors.joining(" or ", "expected ", ""));
    }

    private static final class OrderedSets extends ValueSerializer<Object> {
        @Override
        public void serialize(Object set, JsonGenerator out, SerializationContext context) {
            List<Bytes> elements = new ArrayList<>();
            ((Set<?>) set).forEach(element -> elements.add(Bytes.unsafeWrap(MAPPER.writeValueAsBytes(element))));
            Collections.sort(elements);
            out.writeStartArray();
            elements.forEach(element -> out.writeRawValue(element.text()));
            out.writeEndArray();
        }
    }

    /**
     * Treats an application's sealed interfaces as if they had {@link JsonTypeInfo}. Jackson finds their subtypes
     * itself.
     */
    private static final class SealedTypes extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        private static final JsonTypeInfo.Value WRAPPED =
                JsonTypeInfo.Value.from(Wrapped.class.getAnnotation(JsonTypeInfo.class));

        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
        private interface Wrapped {}

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
            return declared == null && annotated instanceof AnnotatedClass && isVariant(annotated.getRawType())
                    ? WRAPPED
                    : declared;
        }

        /** Types of the JDK do not count, although String and the numbers implement sealed interfaces. */
        private static boolean isVariant(Class<?> type) {
            return !type.getName().startsWith("java.")
                    && ((type.isInterface() && type.isSealed())
                            || Stream.of(type.getInterfaces()).anyMatch(SealedTypes::isVariant));
        }
    }
}
