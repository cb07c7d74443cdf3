package io.cairn.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of types, components and enum constants in JSON. Only these annotations of Jackson affect the encoding. */
final class StoredNames {
    private static final Set<Class<?>> SUPPORTED =
            Set.of(JsonProperty.class, JsonAlias.class, JsonTypeName.class, JsonIgnoreProperties.class);
    private static final Pattern GETTER = Pattern.compile("(?:get|is)(.+)");

    private StoredNames() {}

    /** Returns the names of a component. An accessor that is declared explicitly can have annotations of its own. */
    static List<String> of(RecordComponent component, Field field) {
        List<String> names = of(component.getAccessor(), component.getName());
        return names.equals(List.of(component.getName())) ? of(field, component.getName()) : names;
    }

    /** Returns the name to write, followed by the aliases that are also read. */
    static List<String> of(AnnotatedElement element, String declared) {
        JsonProperty property = element.getAnnotation(JsonProperty.class);
        JsonAlias aliases = element.getAnnotation(JsonAlias.class);
        return Stream.concat(
                        Stream.of(property == null || property.value().isEmpty() ? declared : property.value()),
                        aliases == null ? Stream.empty() : Stream.of(aliases.value()))
                .distinct()
                .toList();
    }

    /**
     * Returns whether a name that is not a component is skipped. This applies to a component that was removed on purpose,
     * and to the result of a method such as {@code isEmpty()}, which Cairn 1.x stored.
     */
    static boolean isSkipped(Class<?> record, String name) {
        JsonIgnoreProperties removed = record.getAnnotation(JsonIgnoreProperties.class);
        return removed != null
                        && (removed.ignoreUnknown() || List.of(removed.value()).contains(name))
                || Stream.of(record.getMethods())
                        .filter(method -> method.getParameterCount() == 0 && method.getDeclaringClass() != Object.class)
                        .anyMatch(method -> isStoredAs(method, name));
    }

    private static boolean isStoredAs(Method method, String name) {
        Matcher getter = GETTER.matcher(method.getName());
        return getter.matches() && getter.group(1).equalsIgnoreCase(name)
                || method.isAnnotationPresent(JsonProperty.class)
                        && of(method, method.getName()).contains(name);
    }

    /** Rejects the other annotations, because ignoring them would change data that Cairn 1.x has stored. */
    static void requireSupported(Class<?> type) {
        Stream.of(
                        new AnnotatedElement[] {type},
                        type.getDeclaredFields(),
                        type.getDeclaredMethods(),
                        type.getDeclaredConstructors())
                .flatMap(Stream::of)
                // A method that is not stored anyway may be marked as ignored.
                .flatMap(element -> Stream.of(element.getAnnotations())
                        .filter(annotation -> !(element instanceof Method && annotation instanceof JsonIgnore)))
                .map(Annotation::annotationType)
                .filter(annotation ->
                        annotation.isAnnotationPresent(JacksonAnnotation.class) && !SUPPORTED.contains(annotation))
                .map(Class::getSimpleName)
                .sorted()
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalArgumentException(
                            "cannot store " + type.getSimpleName() + " as JSON: @" + name + " is not supported");
                });
    }
}
