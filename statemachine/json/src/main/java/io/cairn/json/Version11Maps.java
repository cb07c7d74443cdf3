package io.cairn.json;

import io.cairn.common.Bytes;
import java.lang.reflect.Constructor;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** The part of {@link Version11Json} that writes the maps whose keys Jackson cannot sort, or has no text for. */
final class Version11Maps extends ValueSerializer<Map<?, ?>> {
    static boolean appliesTo(Class<?> key) {
        return key == Bytes.class || key.isRecord() || key.isInterface() || !Comparable.class.isAssignableFrom(key);
    }

    @Override
    public void serialize(Map<?, ?> map, JsonGenerator out, SerializationContext context) {
        out.writeStartObject(map);
        for (Object key : keysInOrder(map)) {
            if (key instanceof Bytes bytes) {
                out.writeName(Base64.getEncoder().encodeToString(bytes.unsafeArray()));
            } else if (key instanceof Record && !isText(key)) {
                out.writeName(Version11Json.write(key).text());
            } else {
                context.findKeySerializer(key.getClass(), null).serialize(key, out, context);
            }
            context.writeValue(out, map.get(key));
        }
        out.writeEndObject();
    }

    private static Collection<?> keysInOrder(Map<?, ?> map) {
        if (map instanceof SortedMap) {
            return map.keySet();
        }
        Set<Object> natural = new TreeSet<>();
        try {
            natural.addAll(map.keySet());
        } catch (ClassCastException noNaturalOrder) {
            natural.clear();
        }
        // The sizes also differ if compareTo returns 0 for keys that are not equal.
        return natural.size() == map.size()
                ? natural
                : map.keySet().stream()
                        .sorted(Comparator.comparing(Version11Json::write))
                        .toList();
    }

    /** Returns whether a constructor recreates the key from its {@code toString()}. */
    private static boolean isText(Object key) {
        Optional<Constructor<?>> constructor = RecordEncoding.textConstructor(key.getClass());
        try {
            return constructor.isPresent() && key.equals(constructor.get().newInstance(key.toString()));
        } catch (ReflectiveOperationException refused) {
            Requests.throwIfFatal(refused);
            return false;
        }
    }
}
