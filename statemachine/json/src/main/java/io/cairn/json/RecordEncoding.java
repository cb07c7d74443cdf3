package io.cairn.json;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/** Writes a record as an object with its components, in the order of their declaration. Immutable once it is resolved. */
final class RecordEncoding implements Encoding {
    private record Component(int index, String name, Field field, Encoding encoding) {}

    /** An error that already names its component, so that the enclosing records pass it on. */
    private static final class ComponentException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        ComponentException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private final Class<?> type;
    private final Constructor<?> constructor;
    private final List<Component> components = new ArrayList<>();
    private final Map<String, Component> byName = new HashMap<>();
    private final @Nullable Object[] defaults;

    RecordEncoding(Class<?> type) throws NoSuchMethodException {
        this.type = type;
        constructor = type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        defaults = new Object[constructor.getParameterCount()];
    }

    /** Looks up the encodings of the components. This is a separate step, because a record may contain itself. */
    void resolve(Function<RecordComponent, Encoding> encodings) throws NoSuchFieldException {
        for (RecordComponent declared : type.getRecordComponents()) {
            // The field is read instead of the accessor, which may have been overridden to return something else.
            Field field = type.getDeclaredField(declared.getName());
            field.setAccessible(true);
            List<String> names = StoredNames.of(declared, field);
            Component component = new Component(components.size(), names.get(0), field, encodings.apply(declared));
            defaults[component.index()] = field.getType().isPrimitive()
                    ? Array.get(Array.newInstance(field.getType(), 1), 0)
                    : component.encoding().absent();
            components.add(component);
            for (String name : names) {
                if (byName.put(name, component) != null) {
                    throw new IllegalArgumentException(
                            "cannot store " + type.getSimpleName() + " as JSON: two components have the name " + name);
                }
            }
        }
    }

    @Override
    public void write(Object value, JsonOutput out) {
        out.json().writeStartObject();
        for (Component component : components) {
            out.json().writeName(component.name());
            try {
                out.write(component.encoding(), component.field().get(value));
            } catch (IllegalArgumentException | IllegalAccessException e) {
                throw at(component.name(), e);
            }
        }
        out.json().writeEndObject();
    }

    /** Also reads an object whose only key is the record's name, so that a sealed interface can be added or removed. */
    @Override
    public Object read(JsonInput in) {
        in.require(JsonToken.START_OBJECT, "an object");
        String name = in.json().nextName();
        if (name == null || byName.containsKey(name) || !name.equals(Variants.nameOf(type))) {
            return readComponents(name, in);
        }
        in.json().nextToken();
        in.require(JsonToken.START_OBJECT, "an object");
        Object value = readComponents(in.json().nextName(), in);
        VariantEncoding.requireEnd(in);
        return value;
    }

    private Object readComponents(@Nullable String first, JsonInput in) {
        in.allocate(JsonInput.OBJECT_BYTES + (long) JsonInput.FIELD_BYTES * defaults.length);
        @Nullable Object[] values = defaults.clone();
        BitSet seen = new BitSet();
        for (String name = first; name != null; name = in.json().nextName()) {
            in.json().nextToken();
            Component component = byName.get(name);
            if (component == null) {
                skip(name, in);
            } else if (seen.get(component.index())) {
                throw new ComponentException(type.getSimpleName() + "." + name + " is given twice", null);
            } else {
                seen.set(component.index());
                values[component.index()] = read(component, in);
            }
        }
        if (seen.isEmpty() && !components.isEmpty() && first != null && !StoredNames.isSkipped(type, first)) {
            // The object is another type, and would otherwise be read as zeros and nulls.
            throw new ComponentException(type.getSimpleName() + " has no component " + first, JsonInput.unknown(first));
        }
        return create(constructor, values);
    }

    private void skip(String name, JsonInput in) {
        if (!in.ignoresUnknown() && !StoredNames.isSkipped(type, name)) {
            throw new ComponentException(type.getSimpleName() + " has no component " + name, JsonInput.unknown(name));
        }
        in.json().skipChildren();
    }

    private @Nullable Object read(Component component, JsonInput in) {
        try {
            return ArrayEncoding.requireValue(
                    in.read(component.encoding()), component.field().getType());
        } catch (IllegalArgumentException e) {
            throw at(component.name(), e);
        }
    }

    private IllegalArgumentException at(String component, Exception e) {
        return e instanceof ComponentException named
                ? named
                : new ComponentException(type.getSimpleName() + "." + component + ": " + e.getMessage(), e);
    }

    /** Also reads the result of {@code toString()}, which Cairn 1.x stored if a constructor accepts it. */
    @Override
    public Object readKey(String key, JsonInput in) {
        Optional<Constructor<?>> ofText = key.startsWith("{") ? Optional.empty() : textConstructor(type);
        return ofText.map(found -> create(found, key)).orElseGet(() -> in.nested(this, key));
    }

    /** Returns the constructor whose only parameter is a string. */
    static Optional<Constructor<?>> textConstructor(Class<?> type) {
        return Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> List.of(constructor.getParameterTypes()).equals(List.of(String.class)))
                .filter(Constructor::trySetAccessible)
                .findFirst();
    }

    private Object create(Constructor<?> with, @Nullable Object... arguments) {
        try {
            return with.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof Error error) {
                throw error;
            }
            throw new ComponentException("the constructor of " + type.getSimpleName() + " failed: " + cause, cause);
        }
    }
}
