package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.cairn.common.Bytes;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.MapType;

/**
 * Writes a timer as Cairn 1.1 did, which is by Jackson's conventions for beans. A timer is stored under its JSON and a
 * transaction cannot list timers, so this is the only way to find a timer that 1.1 scheduled. Nothing is ever stored in
 * this form, and it covers only the types that {@link RecordCodec} supports.
 */
final class Version11Json {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new Records())
            .addModule(new SimpleModule()
                    .addSerializer(Set.class, new SortedElements())
                    .addSerializer(Bytes.class, new Binary())
                    .setSerializerModifier(new Serializers()))
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    private Version11Json() {}

    /** @throws JacksonException if 1.1 could not write the value, for example because a getter throws */
    static Bytes write(@Nullable Object value) {
        return Bytes.unsafeWrap(MAPPER.writeValueAsBytes(value));
    }

    private static final class SortedElements extends ValueSerializer<Object> {
        @Override
        public void serialize(Object set, JsonGenerator out, SerializationContext context) {
            out.writeStartArray();
            ((Set<?>) set).stream().map(Version11Json::write).sorted().forEach(json -> out.writeRawValue(json.text()));
            out.writeEndArray();
        }
    }

    private static final class Binary extends ValueSerializer<Bytes> {
        @Override
        public void serialize(Bytes bytes, JsonGenerator out, SerializationContext context) {
            out.writeBinary(bytes.unsafeArray());
        }
    }

    /** Writes the name of a variant even if its declared type is unknown. */
    private static final class Named extends ValueSerializer<Object> {
        private final Class<?> type;
        private final ValueSerializer<Object> plain;

        private Named(Class<?> type, ValueSerializer<Object> plain) {
            this.type = type;
            this.plain = plain;
        }

        @SuppressWarnings("unchecked") // Jackson passes only values of the serializer's type.
        static ValueSerializer<?> ifVariant(Class<?> type, ValueSerializer<?> plain) {
            return Variants.isVariant(type) && !(plain instanceof Named)
                    ? new Named(type, (ValueSerializer<Object>) plain)
                    : plain;
        }

        @Override
        public void resolve(SerializationContext context) {
            plain.resolve(context);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return ifVariant(type, plain.createContextual(context, property));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            plain.serializeWithType(value, out, context, context.findTypeSerializer(context.constructType(type)));
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializationContext context, TypeSerializer name) {
            plain.serializeWithType(value, out, context, name);
        }
    }

    private static final class Serializers extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
            return Named.ifVariant(bean.getBeanClass(), serializer);
        }

        @Override
        public ValueSerializer<?> modifyEnumSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> serializer) {
            return Named.ifVariant(type.getRawClass(), serializer);
        }

        @Override
        public ValueSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> serializer) {
            return Version11Maps.appliesTo(type.getKeyType().getRawClass()) ? new Version11Maps() : serializer;
        }
    }

    /** Wraps a variant in an object with its name, and prefers an accessor such as {@code owner()} to {@code getOwner()}. */
    private static final class Records extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
        private interface Wrapped {}

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            return annotated instanceof AnnotatedClass && Variants.isVariant(annotated.getRawType())
                    ? JsonTypeInfo.Value.from(Wrapped.class.getAnnotation(JsonTypeInfo.class))
                    : super.findPolymorphicTypeInfo(config, annotated);
        }

        @Override
        public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated annotated) {
            PropertyName declared = super.findNameForSerialization(config, annotated);
            return declared == null && annotated instanceof AnnotatedMethod method && isShadowedAccessor(method)
                    ? PropertyName.USE_DEFAULT
                    : declared;
        }

        private static boolean isShadowedAccessor(AnnotatedMethod method) {
            Class<?> type = method.getDeclaringClass();
            String name = method.getName();
            return type.isRecord()
                    && method.getParameterCount() == 0
                    && Stream.of(type.getRecordComponents())
                            .anyMatch(component -> component.getName().equals(name))
                    && Stream.of(type.getMethods())
                            .anyMatch(other -> other.getName().equalsIgnoreCase("get" + name)
                                    || other.getName().equalsIgnoreCase("is" + name));
        }
    }
}
