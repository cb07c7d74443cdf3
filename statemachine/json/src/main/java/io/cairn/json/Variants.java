package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;

/**
 * Support for variants. A variant is a class that implements an application's sealed interface. Its JSON is wrapped in
 * an object whose only key is the simple name of the class.
 */
final class Variants {
    private Variants() {}

    /**
     * Returns whether the type is a sealed interface of the application, or implements such an interface. Types of the
     * JDK do not count, although String and the numbers implement sealed interfaces.
     */
    static boolean isVariant(Class<?> type) {
        return !type.getName().startsWith("java.")
                && ((type.isInterface() && type.isSealed())
                        || Stream.of(type.getInterfaces()).anyMatch(Variants::isVariant));
    }

    /**
     * Returns the classes that implement a sealed interface, directly or through nested sealed interfaces. For a type
     * that is not a sealed interface, returns only that type.
     */
    static List<Class<?>> of(Class<?> type) {
        return type.isInterface() && type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(permitted -> of(permitted).stream())
                        .distinct()
                        .toList()
                : List.of(type);
    }

    /** Returns the key of the JSON object that wraps the variant. */
    static String nameOf(Class<?> variant) {
        JsonTypeName declared = variant.getAnnotation(JsonTypeName.class);
        return declared == null ? variant.getSimpleName() : declared.value();
    }

    /**
     * Makes a serializer always write the variant's name. By default, Jackson writes the name only if the declared type
     * has variants. If a state machine returns a list, the declared type of its elements is unknown.
     */
    @SuppressWarnings("unchecked")
    static ValueSerializer<?> named(Class<?> type, ValueSerializer<?> serializer) {
        return isVariant(type) && !(serializer instanceof AlwaysNamed)
                ? new AlwaysNamed(type, (ValueSerializer<Object>) serializer)
                : serializer;
    }

    private static final class AlwaysNamed extends ValueSerializer<Object> {
        private final Class<?> type;
        private final ValueSerializer<Object> plain;

        AlwaysNamed(Class<?> type, ValueSerializer<Object> plain) {
            this.type = type;
            this.plain = plain;
        }

        @Override
        public void resolve(SerializationContext context) {
            plain.resolve(context);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return named(type, plain.createContextual(context, property));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            TypeSerializer name = context.findTypeSerializer(context.constructType(type));
            if (name == null) {
                plain.serialize(value, out, context);
            } else {
                plain.serializeWithType(value, out, context, name);
            }
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializationContext context, TypeSerializer name) {
            plain.serializeWithType(value, out, context, name);
        }
    }
}
