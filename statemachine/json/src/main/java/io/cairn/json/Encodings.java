package io.cairn.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Finds the {@link Encoding} of a type, and of all types that it contains. Not thread-safe. */
final class Encodings {
    static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

    private final Map<JavaType, Encoding> plain = new HashMap<>();

    private record OptionalEncoding(Encoding content) implements Encoding {
        @Override
        public void write(Object value, JsonOutput out) {
            out.write(content, ((Optional<?>) value).orElse(null));
        }

        @Override
        public Object read(JsonInput in) {
            in.allocate(JsonInput.OBJECT_BYTES);
            return Optional.ofNullable(in.read(content));
        }

        @Override
        public Object absent() {
            return Optional.empty();
        }
    }

    private Encodings() {}

    /** @throws IllegalArgumentException with the name of the first component whose type is not supported */
    static Encoding of(JavaType type) {
        return new Encodings().find(type, type.getRawClass().getSimpleName());
    }

    /** Returns the encoding that wraps a record in an object with its name, even if it is not a variant. */
    static Encoding named(JavaType type) {
        return new Encodings().variants(type, type.getRawClass().getSimpleName());
    }

    private Encoding find(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        if (raw.isRecord() || raw.isEnum()) {
            Encoding own = recordOrEnum(type, path);
            return Variants.isVariant(raw) ? new VariantEncoding.Single(variants(type, path), own) : own;
        }
        if (raw.isInterface() && raw.isSealed() && Variants.isVariant(raw)) {
            return variants(type, path);
        }
        return ScalarEncoding.of(raw).orElseGet(() -> container(type, path));
    }

    private Encoding recordOrEnum(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        Encoding known = plain.get(type);
        if (known != null) {
            return known;
        }
        StoredNames.requireSupported(raw);
        if (raw.isEnum()) {
            return new EnumEncoding(raw);
        }
        if (!raw.isRecord()) {
            throw unsupported(path, raw.getSimpleName() + " is neither a record nor an enum");
        }
        try {
            RecordEncoding record = new RecordEncoding(raw);
            plain.put(type, record);
            record.resolve(component -> find(
                    TYPES.resolveMemberType(component.getGenericType(), type.getBindings()),
                    raw.getSimpleName() + "." + component.getName()));
            return record;
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private VariantEncoding variants(JavaType type, String path) {
        StoredNames.requireSupported(type.getRawClass());
        VariantEncoding encoding = new VariantEncoding(new TreeMap<>(), new HashMap<>());
        for (Class<?> variant : Variants.of(type.getRawClass())) {
            JavaType own = variant.getTypeParameters().length == 0
                    ? TYPES.constructType(variant)
                    : TYPES.constructSpecializedType(type, variant);
            String name = Variants.nameOf(variant);
            if (encoding.byName().put(name, recordOrEnum(own, path)) != null) {
                throw unsupported(
                        path, "two variants have the name " + name + "; rename one, or annotate it with @JsonTypeName");
            }
            encoding.names().put(variant, name);
        }
        return encoding;
    }

    private Encoding container(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        if (raw.isArray()) {
            return new ArrayEncoding(
                    raw.getComponentType(),
                    new CollectionEncoding(find(type.getContentType(), path), ArrayList::new, false));
        }
        if (raw == Optional.class && !type.containedTypeOrUnknown(0).hasRawClass(Optional.class)) {
            return new OptionalEncoding(find(type.containedTypeOrUnknown(0), path));
        }
        if (isBetween(List.class, raw, ArrayList.class)) {
            return new CollectionEncoding(find(type.getContentType(), path), ArrayList::new, false);
        }
        if (isBetween(Set.class, raw, LinkedHashSet.class)) {
            return new CollectionEncoding(find(type.getContentType(), path), LinkedHashSet::new, true);
        }
        if (isBetween(SortedSet.class, raw, TreeSet.class) && isComparable(type.getContentType())) {
            return new CollectionEncoding(find(type.getContentType(), path), TreeSet::new, true);
        }
        if (isBetween(Map.class, raw, LinkedHashMap.class)) {
            return map(type, LinkedHashMap::new, path);
        }
        if (isBetween(SortedMap.class, raw, TreeMap.class) && isComparable(type.getKeyType())) {
            return map(type, TreeMap::new, path);
        }
        throw unsupported(
                path, raw.getName() + " is not a supported type; use a record, or a sealed interface of records");
    }

    private Encoding map(JavaType type, Supplier<Map<Object, @Nullable Object>> empty, String path) {
        JavaType key = type.getKeyType();
        if (key.isContainerType() || key.hasRawClass(Optional.class)) {
            throw unsupported(
                    path,
                    key.getRawClass().getSimpleName()
                            + " cannot be the key of a map; use a string, a number, an enum or a record");
        }
        return new MapEncoding(find(key, path), find(type.getContentType(), path), isComparable(key), empty);
    }

    private static boolean isBetween(Class<?> supertype, Class<?> type, Class<?> subtype) {
        return supertype.isAssignableFrom(type) && type.isAssignableFrom(subtype);
    }

    private static boolean isComparable(JavaType type) {
        return Comparable.class.isAssignableFrom(type.getRawClass());
    }

    private static IllegalArgumentException unsupported(String path, String reason) {
        return new IllegalArgumentException("cannot store " + path + " as JSON: " + reason);
    }
}
