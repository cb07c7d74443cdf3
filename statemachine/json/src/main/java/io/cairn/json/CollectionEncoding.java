package io.cairn.json;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Writes a list or a set as an array. The elements of a set are sorted by their JSON, because its iteration order may
 * differ between peers.
 */
record CollectionEncoding(Encoding elements, Supplier<Collection<@Nullable Object>> empty, boolean isSet)
        implements Encoding {
    /** The heap that an empty collection or map takes, and an entry of a linked hash table. */
    static final int NODE_BYTES = 64;

    @Override
    public void write(Object value, JsonOutput out) {
        Collection<?> collection = (Collection<?>) value;
        out.json().writeStartArray();
        if (isSet) {
            requireNaturalOrder(
                    value instanceof SortedSet<?> sorted && empty.get() instanceof SortedSet
                            ? sorted.comparator()
                            : null);
            collection.stream()
                    .map(element -> out.nested(elements, element))
                    .sorted()
                    .forEach(json -> out.json().writeRawValue(json.text()));
        } else {
            collection.forEach(element -> out.write(elements, element));
        }
        out.json().writeEndArray();
    }

    static void requireNaturalOrder(@Nullable Comparator<?> comparator) {
        if (comparator != null) {
            throw new IllegalArgumentException("the comparator of a sorted set or map cannot be stored");
        }
    }

    @Override
    public Object read(JsonInput in) {
        in.require(JsonToken.START_ARRAY, "an array");
        in.allocate(NODE_BYTES);
        Collection<@Nullable Object> collection = empty.get();
        while (in.json().nextToken() != JsonToken.END_ARRAY) {
            in.allocate(isSet ? NODE_BYTES : JsonInput.FIELD_BYTES);
            in.hash(elements, collection instanceof HashSet ? collection.size() : 0);
            Object element = in.read(elements);
            if (element == null && collection instanceof SortedSet || !collection.add(element)) {
                throw new IllegalArgumentException("a set has the same element twice, or a sorted set has null");
            }
        }
        return collection;
    }
}
