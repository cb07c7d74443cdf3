package io.cairn.spring;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiField;
import japicmp.model.JApiMethod;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtConstructor;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;

/**
 * Uses japicmp to find the changes that break the sources or the binaries of applications written for a release.
 *
 * <p>An element is exempt only if it was already marked as a preview in that release. japicmp's own annotation filter
 * would also accept a stable method that has been marked as a preview since, or an abstract preview method added to a
 * stable interface.
 */
final class IncompatibleChanges {
    private static final String PREVIEW = "io.cairn.common.Preview";

    /** Private members refer to these classes, which may have been shaded, renamed or deleted since the release. */
    private static final Pattern IMPLEMENTATION = Pattern.compile("(io\\.(cairn|grpc|netty)|com\\.google)\\..*");

    private final Set<String> found = new TreeSet<>();

    private IncompatibleChanges() {}

    static Set<String> between(Path release, Path current) throws NotFoundException {
        IncompatibleChanges changes = new IncompatibleChanges();
        for (JApiClass type : new JarArchiveComparator(options()).compare(archive(release), archive(current))) {
            if (type.getOldClass().isPresent() && isStable(type.getOldClass().get())) {
                changes.addClass(type);
            }
        }
        return changes.found;
    }

    private static JarArchiveComparatorOptions options() {
        List<String> libraries = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(libraries);
        options.setNewClassPath(libraries);
        options.getIgnoreMissingClasses().setIgnoreMissingClassRegularExpression(List.of(IMPLEMENTATION));
        return options;
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), jar.getFileName().toString());
    }

    private static boolean isStable(CtClass type) throws NotFoundException {
        CtClass outer = type.getDeclaringClass();
        return isVisible(type.getModifiers()) && !type.hasAnnotation(PREVIEW) && (outer == null || isStable(outer));
    }

    /** Applications cannot call a constructor that takes an internal type, even though it is public. */
    private static boolean isStableMember(CtMember member) {
        return isVisible(member.getModifiers())
                && !member.hasAnnotation(PREVIEW)
                && !(member instanceof CtConstructor && member.getSignature().contains("/internal/"));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private void addClass(JApiClass type) {
        String name = type.getFullyQualifiedName();
        add(name, type);
        add(name, type.getSuperclass());
        type.getInterfaces().forEach(parent -> add(name + " implements " + parent.getFullyQualifiedName(), parent));
        type.getFields().stream()
                .filter(field -> field.getOldFieldOptional()
                        .filter(IncompatibleChanges::isStableMember)
                        .isPresent())
                .forEach(field -> addField(name + "." + field.getName(), field));
        type.getConstructors()
                .forEach(constructor ->
                        addBehavior(constructor.getOldConstructor(), constructor.getNewConstructor(), constructor));
        type.getMethods().forEach(method -> addBehavior(method.getOldMethod(), method.getNewMethod(), method));
    }

    /** japicmp does not report a field that has become private or package-private. */
    private void addField(String name, JApiField field) {
        add(name, field);
        if (field.getNewFieldOptional()
                .filter(now -> !isVisible(now.getModifiers()))
                .isPresent()) {
            found.add(name + " " + JApiCompatibilityChangeType.FIELD_LESS_ACCESSIBLE);
        }
    }

    private <T extends CtBehavior> void addBehavior(Optional<T> before, Optional<T> after, JApiBehavior behavior) {
        if (before.map(IncompatibleChanges::isStableMember).orElse(true)) {
            String name = before.or(() -> after).orElseThrow().getLongName();
            add(name, behavior);
            behavior.getParameters().forEach(parameter -> add(name, parameter));
            if (behavior instanceof JApiMethod method) {
                add(name, method.getReturnType());
            }
        }
    }

    private void add(String element, JApiCompatibility compatibility) {
        compatibility.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .forEach(change -> found.add(element + " " + change.getType()));
    }
}
