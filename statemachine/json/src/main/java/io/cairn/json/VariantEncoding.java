package io.cairn.json;

import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import tools.jackson.core.JsonToken;

/**
 * Wraps the variants of a sealed interface in an object whose only key is the variant's name. Immutable once its maps
 * are filled.
 */
record VariantEncoding(SortedMap<String, Encoding> byName, Map<Class<?>, String> names) implements Encoding {
    @Override
    public void write(Object value, JsonOutput out) {
        String name = Objects.requireNonNull(
                names.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass()));
        out.json().writeStartObject();
        out.json().writeName(name);
        out.write(Objects.requireNonNull(byName.get(name)), value);
        out.json().writeEndObject();
    }

    @Override
    public Object read(JsonInput in) {
        Encoding variant = in.json().currentToken() == JsonToken.START_OBJECT
                ? byName.get(Objects.requireNonNullElse(in.json().nextName(), ""))
                : null;
        if (variant == null) {
            IllegalArgumentException unexpected = in.unexpected(byName.keySet().stream()
                    .map(name -> "{\"" + name + "\": {...}}")
                    .collect(Collectors.joining(" or ")));
            if (in.json().currentToken() == JsonToken.PROPERTY_NAME) {
                unexpected.initCause(JsonInput.unknown(in.json().currentName()));
            }
            throw unexpected;
        }
        in.json().nextToken();
        Object value = in.read(variant);
        if (value == null) {
            throw in.unexpected("an object");
        }
        requireEnd(in);
        return value;
    }

    static void requireEnd(JsonInput in) {
        in.json().nextToken();
        in.require(JsonToken.END_OBJECT, "the end of the object that names the type");
    }

    /**
     * The encoding of a variant that is declared with its own type. It is written with its name too, so that it can be
     * read as its interface.
     */
    record Single(VariantEncoding named, Encoding plain) implements Encoding {
        @Override
        public void write(Object value, JsonOutput out) {
            named.write(value, out);
        }

        @Override
        public Object read(JsonInput in) {
            return (plain instanceof EnumEncoding && in.json().currentToken() == JsonToken.START_OBJECT ? named : plain)
                    .read(in);
        }

        @Override
        public String keyOf(Object value, JsonOutput out) {
            return (plain instanceof EnumEncoding ? plain : named).keyOf(value, out);
        }

        @Override
        public Object readKey(String key, JsonInput in) {
            return plain.readKey(key, in);
        }
    }
}
