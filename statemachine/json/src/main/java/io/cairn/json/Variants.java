package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.stream.Stream;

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
}
