package io.cairn.server.machine;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Distinguishes the classes of a state machine's application from those of its libraries, which have caches that do not
 * affect results. A jar may contain both, so the package decides: {@code com.shop.Orders} owns {@code com.shop.*}.
 */
record ApplicationClasses(Class<?> machine, Set<String> domains) {
    /** The package prefixes that unrelated projects share. */
    private static final List<String> SHARED = List.of("com.github.", "io.github.", "io.cairn.");

    static ApplicationClasses of(Class<?> machine) {
        return new ApplicationClasses(
                machine,
                Stream.<Class<?>>iterate(machine, Objects::nonNull, Class::getSuperclass)
                        .map(type -> domain(type.getPackageName()))
                        .filter(domain -> !domain.startsWith("java.") && !domain.equals("io.cairn.json"))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static String domain(String packageName) {
        int depth = SHARED.stream().anyMatch(packageName::startsWith) ? 3 : 2;
        return Arrays.stream(packageName.split("\\.")).limit(depth).collect(Collectors.joining("."));
    }

    boolean contains(Class<?> type) {
        return !type.isArray() && containsPackage(type.getPackageName());
    }

    private boolean containsPackage(String name) {
        return domains.stream().anyMatch(domain -> name.equals(domain) || name.startsWith(domain + "."));
    }

    /** Loads a class without initializing it. Returns empty if the class is missing or belongs to a library. */
    Optional<Class<?>> load(String internalName) {
        String name = internalName.replace('/', '.');
        if (name.startsWith("[") || !containsPackage(name.substring(0, Math.max(0, name.lastIndexOf('.'))))) {
            return Optional.empty();
        }
        try {
            return Optional.of(Class.forName(name, false, machine.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError optionalDependency) {
            return Optional.empty();
        }
    }

    /** Returns the class and its supertypes, as far as they belong to the application. */
    Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> supertypes =
                Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.<Class<?>>of(type).filter(this::contains), supertypes.flatMap(this::hierarchy));
    }
}
