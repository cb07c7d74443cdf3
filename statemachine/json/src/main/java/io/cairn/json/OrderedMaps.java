package io.cairn.json;

import io.cairn.common.Bytes;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializers;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes the maps whose keys Jackson could not sort or read back. A record key is written as its JSON, unless it can be
 * recreated from its {@code toString()}. A {@link Bytes} key is written in Base64. Keys without a natural order are
 * written in the order of their JSON.
 */
final class OrderedMaps extends ValueSerializer<Map<?, ?>> {
    /**
     * Returns whether Jackson has no string form for map keys of this type. That applies to {@link Bytes}, and to
     * records and sealed interfaces that the application has not customized.
     */
    static boolean isComposite(Class<?> key) {
        return key == Bytes.class
                || (key.isRecord() || key.isInterface() && Variants.isVariant(key)) && !TypeCheck.hasCustomForm(key);
    }

    @Override
    public void serialize(Map<?, ?> map, JsonGenerator out, SerializationContext context) {
        out.writeStartObject(map);
        for (Map.Entry<?, ?> entry : inOrder(map)) {
            Object key = Objects.requireNonNull(entry.getKey(), "the key of a map");
            if (key instanceof Bytes bytes) {
                out.writeName(Base64.getEncoder().encodeToString(bytes.unsafeArray()));
            } else if (isComposite(key.getClass()) && !isText(key)) {
                out.writeName(JsonMapping.write(key).text());
            } else {
                context.findKeySerializer(key.getClass(), null).serialize(key, out, context);
            }
            context.writeValue(out, entry.getValue());
        }
        out.writeEndObject();
    }

    private static Collection<? extends Map.Entry<?, ?>> inOrder(Map<?, ?> map) {
        if (map instanceof SortedMap) {
            return map.entrySet();
        }
        SortedMap<Object, Object> natural = new TreeMap<>();
        try {
            natural.putAll(map);
        } catch (ClassCastException noNaturalOrder) {
            natural.clear();
        }
        // The sizes also differ if compareTo returns 0 for keys that are not equal.
        if (natural.size() == map.size()) {
            return natural.entrySet();
        }
        List<Map.Entry<Bytes, Map.Entry<?, ?>>> byJson = new ArrayList<>();
        map.entrySet().forEach(entry -> byJson.add(Map.entry(JsonMapping.write(entry.getKey()), entry)));
        byJson.sort(Map.Entry.comparingByKey());
        return byJson.stream().map(Map.Entry::getValue).toList();
    }

    /**
     * Returns whether a key can be recreated from its {@code toString()}, which is how Jackson writes and reads keys by
     * default.
     */
    private static boolean isText(Object key) {
        Optional<Constructor<?>> constructor = textConstructor(key.getClass());
        try {
            return constructor.isPresent()
                    && constructor.get().trySetAccessible()
                    && key.equals(constructor.get().newInstance(key.toString()));
        } catch (InvocationTargetException refused) {
            if (refused.getCause() instanceof Error error) {
                throw error;
            }
            return false;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    static Optional<Constructor<?>> textConstructor(Class<?> type) {
        return Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> List.of(constructor.getParameterTypes()).equals(List.of(String.class)))
                .findFirst();
    }

    /** A module that reads the map keys that Jackson cannot read by default. */
    static final class KeyModule extends SimpleModule {
        private static final long serialVersionUID = 1L;

        @Override
        public void setupModule(SetupContext context) {
            context.addKeyDeserializers(
                    (type, config, bean) -> isComposite(type.getRawClass()) ? new CompositeKey(type) : null);
            context.addKeyDeserializers(
                    (type, config, bean) -> type.hasRawClass(YearMonth.class) ? new YearMonthKey() : null);
        }
    }

    /**
     * Reads a {@code YearMonth} key. Jackson writes a year beyond 9999 without a plus sign, but its own parser requires
     * that sign.
     */
    private static final class YearMonthKey extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            int dash = key.lastIndexOf('-');
            return YearMonth.of(Integer.parseInt(key.substring(0, dash)), Integer.parseInt(key.substring(dash + 1)));
        }
    }

    private static final class CompositeKey extends KeyDeserializer {
        private final JavaType type;

        CompositeKey(JavaType type) {
            this.type = type;
        }

        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            if (type.hasRawClass(Bytes.class)) {
                return Bytes.unsafeWrap(Base64.getDecoder().decode(key));
            }
            KeyDeserializer ofText = JDKKeyDeserializers.findStringBasedKeyDeserializer(context, type);
            if (ofText != null) {
                try {
                    Object parsed = ofText.deserializeKey(key, context);
                    if (key.equals(String.valueOf(parsed))) {
                        return parsed;
                    }
                } catch (JacksonException notItsText) {
                    // The constructor rejected the text, so the key is read as JSON below.
                }
            }
            return JsonMapping.MAPPER.readValue(key, type);
        }
    }
}
