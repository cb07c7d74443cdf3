package io.cairn.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Writes a map as an object. The entries are sorted, because the map's iteration order may differ between peers.
 *
 * @param isNatural whether the keys are sorted by their natural order rather than only by their names in JSON
 */
record MapEncoding(Encoding keys, Encoding values, boolean isNatural, Supplier<Map<Object, @Nullable Object>> empty)
        implements Encoding {
    private record Entry(Object key, String name, @Nullable Object value) {}

    @Override
    public void write(Object value, JsonOutput out) {
        CollectionEncoding.requireNaturalOrder(
                value instanceof SortedMap<?, ?> sorted && empty.get() instanceof SortedMap
                        ? sorted.comparator()
                        : null);
        List<Entry> entries = new ArrayList<>();
        ((Map<?, ?>) value).forEach((key, mapped) -> {
            if (key == null) {
                throw new IllegalArgumentException("a key is null");
            }
            entries.add(new Entry(key, keys.keyOf(key, out), mapped));
        });
        entries.sort(this::compare);
        out.json().writeStartObject();
        for (Entry entry : entries) {
            out.json().writeName(entry.name());
            out.write(values, entry.value());
        }
        out.json().writeEndObject();
    }

    @SuppressWarnings("unchecked") // Both keys have the declared type, which is comparable.
    private int compare(Entry first, Entry second) {
        int natural = isNatural ? ((Comparable<Object>) first.key()).compareTo(second.key()) : 0;
        return natural != 0 ? natural : first.name().compareTo(second.name());
    }

    @Override
    public Object read(JsonInput in) {
        in.require(JsonToken.START_OBJECT, "an object");
        in.allocate(CollectionEncoding.NODE_BYTES);
        Map<Object, @Nullable Object> map = empty.get();
        for (String name = in.json().nextName(); name != null; name = in.json().nextName()) {
            in.allocate(CollectionEncoding.NODE_BYTES);
            in.hash(keys, map instanceof SortedMap ? 0 : map.size());
            Object key = keys.readKey(name, in);
            if (map.containsKey(key)) {
                throw new IllegalArgumentException("the key " + name + " is given twice");
            }
            in.json().nextToken();
            map.put(key, in.read(values));
        }
        return map;
    }
}
