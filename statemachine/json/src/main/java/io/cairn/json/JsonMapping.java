package io.cairn.json;

import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.MapType;

/** The Jackson configuration, which writes the same bytes in every JVM and can read back everything that it writes. */
final class JsonMapping {
    static final JsonMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new RecordIntrospector())
            .addModule(new SimpleModule()
                    .addSerializer(Set.class, new OrderedSets())
                    .addSerializer(Bytes.class, new BytesSerializer())
                    .addDeserializer(Bytes.class, new BytesDeserializer())
                    .setSerializerModifier(new Serializers())
                    .setDeserializerModifier(new DerivedProperties()))
            .addModule(new OrderedMaps.KeyModule())
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    private JsonMapping() {}

    /** @throws IllegalArgumentException if the value has no JSON form, or a part of it would be left out */
    static Bytes write(Object value) {
        try {
            return Bytes.unsafeWrap(MAPPER.writeValueAsBytes(Objects.requireNonNull(value, "value")));
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "cannot encode " + value.getClass().getSimpleName() + ": " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Returns whether the class belongs to the JDK, which means that the bootstrap or the platform class loader loaded
     * it.
     */
    static boolean isJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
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

    /** Writes Base64, as for an array of bytes. */
    private static final class BytesSerializer extends ValueSerializer<Bytes> {
        @Override
        public void serialize(Bytes bytes, JsonGenerator out, SerializationContext context) {
            out.writeBinary(bytes.unsafeArray());
        }
    }

    private static final class BytesDeserializer extends ValueDeserializer<Bytes> {
        @Override
        public Bytes deserialize(JsonParser in, DeserializationContext context) {
            return Bytes.unsafeWrap(in.getBinaryValue());
        }
    }

    private static final class Serializers extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        /**
         * Rejects a class that has fields but would be written as an empty object. The result of a {@link JsonMachine}
         * has no declared type and is not stored, so nothing else checks it for omitted fields. A result may hide some
         * of its fields, but hiding all of them indicates a bug.
         */
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
            if (properties.isEmpty()) {
                TypeCheck.requireAllFields(
                        bean.get(), List.of(), bean.getBeanClass().getSimpleName());
            }
            return properties;
        }

        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
            return Variants.named(bean.getBeanClass(), serializer);
        }

        @Override
        public ValueSerializer<?> modifyEnumSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> serializer) {
            return Variants.named(type.getRawClass(), serializer);
        }

        @Override
        public ValueSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> serializer) {
            Class<?> key = type.getKeyType().getRawClass();
            return key == Object.class || OrderedMaps.isComposite(key) || !Comparable.class.isAssignableFrom(key)
                    ? new OrderedMaps()
                    : serializer;
        }
    }

    /**
     * Ignores derived properties when reading. Jackson writes a method such as {@code isEmpty()} as a property,
     * although that property cannot be set. A strict codec would otherwise reject it as unknown.
     */
    private static final class DerivedProperties extends ValueDeserializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
            Set<String> settable = TypeCheck.settable(bean.get());
            TypeCheck.describe(bean.getType(), true).findProperties().stream()
                    .map(BeanPropertyDefinition::getName)
                    .filter(name -> !settable.contains(name))
                    .forEach(builder::addIgnorable);
            return builder;
        }
    }
}
