package io.cairn.json;

import java.lang.reflect.Array;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/** Writes an array like a list. */
record ArrayEncoding(Class<?> elementType, CollectionEncoding list) implements Encoding {
    @Override
    public void write(Object value, JsonOutput out) {
        list.write(
                IntStream.range(0, Array.getLength(value))
                        .mapToObj(index -> Array.get(value, index))
                        .toList(),
                out);
    }

    @Override
    public Object read(JsonInput in) {
        if (elementType == char.class && in.json().currentToken() == JsonToken.VALUE_STRING) {
            // Cairn 1.x stored characters as one string.
            return in.json().getString().toCharArray();
        }
        List<?> elements = (List<?>) list.read(in);
        Object array = Array.newInstance(elementType, elements.size());
        for (int index = 0; index < elements.size(); index++) {
            Array.set(array, index, requireValue(elements.get(index), elementType));
        }
        return array;
    }

    static @Nullable Object requireValue(@Nullable Object value, Class<?> type) {
        if (value == null && type.isPrimitive()) {
            throw new IllegalArgumentException("a value of the type " + type + " cannot be null");
        }
        return value;
    }
}
