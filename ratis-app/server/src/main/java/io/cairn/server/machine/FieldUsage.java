package io.cairn.server.machine;

import io.cairn.server.machine.MethodCode.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.Type;

/**
 * Finds the fields that the commands, queries and timers of a state machine can use, by following the calls in the
 * application's bytecode. Other fields do not matter, such as those of a class that encloses an embedded state machine.
 * Not thread-safe.
 */
final class FieldUsage {
    /** The names of the methods through which Cairn calls a state machine, its JSON records and its codecs. */
    private static final Set<String> ENTRY_POINTS = Set.of("apply", "query", "onTimer", "encode", "decode");

    /** What the methods that use a field may do. */
    record Use(boolean assigns, boolean mayChangeArrays, boolean mayChangeCollections) {
        private Use or(Use other) {
            return new Use(
                    assigns || other.assigns,
                    mayChangeArrays || other.mayChangeArrays,
                    mayChangeCollections || other.mayChangeCollections);
        }
    }

    private final ApplicationClasses classes;
    private final Map<Class<?>, List<MethodCode>> parsed = new HashMap<>();
    private final Set<Class<?>> instantiated = new HashSet<>();
    private final Set<String> calledSignatures = new HashSet<>();

    /** The methods of existing objects that no call has matched yet, by signature. */
    private final Map<String, Set<MethodCode>> uncalled = new HashMap<>();

    private final Set<MethodCode> reached = new HashSet<>();
    private final Deque<MethodCode> pending = new ArrayDeque<>();
    private final Map<MachineField, Use> uses = new LinkedHashMap<>();

    FieldUsage(ApplicationClasses classes) {
        this.classes = classes;
        // A JSON state machine names the records that contain its code by their class literals.
        methodsOf(classes.machine())
                .flatMap(method -> method.classLiterals.stream())
                .flatMap(name -> classes.load(name).stream())
                .filter(type -> type.isRecord() || type.isSealed())
                .toList()
                .forEach(this::addInstanceOf);
    }

    /** Returns the fields that are used, given the objects that were added so far. */
    Map<MachineField, Use> uses() {
        while (!pending.isEmpty()) {
            follow(pending.remove());
        }
        return new LinkedHashMap<>(uses);
    }

    /** Adds the code of an object that the state machine has access to. */
    void addInstanceOf(Class<?> type) {
        if (!instantiated.add(type)) {
            return;
        }
        if (type.isHidden()) {
            addLambda(type);
        }
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::addInstanceOf);
        }
        methodsOf(type).filter(MethodCode::isInstanceMethod).forEach(method -> {
            if (ENTRY_POINTS.contains(method.self.name()) || calledSignatures.contains(signature(method.self))) {
                reach(method);
            } else {
                uncalled.computeIfAbsent(signature(method.self), key -> new HashSet<>())
                        .add(method);
            }
        });
    }

    /** A lambda has no class file, so this adds each lambda of its host class with the same interface and captures. */
    private void addLambda(Class<?> type) {
        int hostEnd = type.getName().indexOf("$$Lambda");
        if (hostEnd < 0) {
            return;
        }
        String descriptor = Type.getMethodDescriptor(
                Type.getType(type.getInterfaces()[0]),
                MachineField.declaredIn(type).stream()
                        .map(field -> Type.getType(field.type()))
                        .toArray(Type[]::new));
        classes.load(type.getName().substring(0, hostEnd)).stream()
                .flatMap(this::methodsOf)
                .flatMap(method -> method.lambdas.stream())
                .filter(lambda -> lambda.descriptor().equals(descriptor))
                .toList()
                .forEach(lambda -> call(lambda.body()));
    }

    private void follow(MethodCode method) {
        method.reads.forEach(field -> use(field, new Use(false, method.mayChangeArrays, method.mayChangeCollections)));
        method.writes.forEach(field -> use(field, new Use(true, true, true)));
        method.calls.forEach(this::call);
    }

    private void use(Member member, Use use) {
        classes.load(member.owner()).stream()
                .flatMap(classes::hierarchy)
                .flatMap(type -> declaredField(type, member.name()).stream())
                .findFirst()
                .ifPresent(field -> uses.merge(field, use, Use::or));
    }

    private static Optional<MachineField> declaredField(Class<?> type, String name) {
        try {
            return MachineField.declaredIn(type).stream()
                    .filter(field -> field.name().equals(name))
                    .findFirst();
        } catch (LinkageError optionalDependency) {
            return Optional.empty();
        }
    }

    private void call(Member target) {
        String signature = signature(target);
        boolean creates = target.name().equals("<init>");
        // Libraries may call any method of an object that a command creates, for example that of a visitor.
        classes.load(target.owner()).stream()
                .flatMap(this::methodsOf)
                .filter(method -> signature(method.self).equals(signature) || (creates && method.isInstanceMethod()))
                .forEach(this::reach);
        if (calledSignatures.add(signature)) {
            uncalled.getOrDefault(signature, Set.of()).forEach(this::reach);
        }
    }

    private void reach(MethodCode method) {
        if (reached.add(method)) {
            pending.add(method);
        }
    }

    private Stream<MethodCode> methodsOf(Class<?> type) {
        return classes.hierarchy(type).flatMap(each -> parsed.computeIfAbsent(each, MethodCode::of).stream());
    }

    private static String signature(Member method) {
        return method.name() + method.descriptor();
    }
}
