package io.cairn.server.machine;

import io.cairn.server.machine.FieldUsage.Use;
import java.io.ByteArrayOutputStream;
import java.io.StringWriter;
import java.lang.reflect.Array;
import java.nio.Buffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the arrays, collections and other objects of the JDK in which a state machine could keep state. */
final class MutableValues {
    private static final List<Class<?>> ALWAYS = List.of(
            StringBuilder.class,
            StringBuffer.class,
            StringWriter.class,
            ByteArrayOutputStream.class,
            BitSet.class,
            Random.class);

    /** The immutable collections that accept the addition of nothing. */
    private static final Pattern FIXED = Pattern.compile("java\\.util\\.Collections\\$(Empty|Singleton|Copies).*");

    private MutableValues() {}

    /** A modifiable array or collection counts as a constant if it already has content, and its users change none. */
    static boolean holdsState(Object value, Use use) {
        if (value.getClass().isArray()) {
            return Array.getLength(value) > 0 && (use.mayChangeArrays() || isBlank(value));
        }
        if (value instanceof Collection<?> collection) {
            return (use.mayChangeCollections() || collection.isEmpty())
                    && accepts(value, () -> collection.addAll(List.of()));
        }
        if (value instanceof Map<?, ?> map) {
            return (use.mayChangeCollections() || map.isEmpty()) && accepts(value, () -> map.putAll(Map.of()));
        }
        return isAtomic(value.getClass())
                || (value instanceof Buffer buffer && !buffer.isReadOnly())
                || ALWAYS.stream().anyMatch(type -> type.isInstance(value));
    }

    private static boolean isAtomic(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .anyMatch(each -> each.getPackageName().equals("java.util.concurrent.atomic"));
    }

    private static boolean isBlank(Object array) {
        Object blank = Array.newInstance(array.getClass().getComponentType(), Array.getLength(array));
        return Objects.deepEquals(array, blank);
    }

    /** Adding nothing changes no collection, but the immutable ones of the JDK and of libraries reject it. */
    private static boolean accepts(Object collection, Runnable addNothing) {
        try {
            addNothing.run();
            return !FIXED.matcher(collection.getClass().getName()).matches();
        } catch (UnsupportedOperationException immutable) {
            return false;
        }
    }

    /** Returns the objects in a container, which may be mutable although the container is not. */
    static Stream<?> elements(Object value) {
        if (value instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream());
        }
        if (value instanceof Collection<?> collection) {
            return collection.stream();
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        return value instanceof Object[] array ? Stream.of(array) : Stream.empty();
    }
}
