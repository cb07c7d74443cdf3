package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.TypedKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The {@link TypedKeys} in the static fields of a state machine's code, and in the fields of its instance. */
record DeclaredKeys(List<TypedKeys<?, ?>> all) {
    static final DeclaredKeys NONE = new DeclaredKeys(List.of());

    /** Runs the initializers of the code's classes, so call it on a {@link MachineThread}. */
    static DeclaredKeys of(StateMachine machine, MachineJar jar) throws ClassNotFoundException {
        ClassLoader loader = machine.getClass().getClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        List<MachineField> fields = new ArrayList<>();
        for (String owner : owners(jar)) {
            fields.addAll(MachineField.declaredIn(loader.loadClass(owner)));
        }
        return among(fields, machine);
    }

    /** Finds the keys of code that has no jar, among its own fields and those that its calls use. */
    static DeclaredKeys of(StateMachine machine) {
        ApplicationClasses classes = ApplicationClasses.of(machine.getClass());
        FieldUsage usage = new FieldUsage(classes);
        usage.addInstanceOf(machine.getClass());
        Set<MachineField> fields = new LinkedHashSet<>(usage.uses().keySet());
        classes.hierarchy(machine.getClass()).map(MachineField::declaredIn).forEach(fields::addAll);
        return among(fields, machine);
    }

    private static DeclaredKeys among(Collection<MachineField> fields, StateMachine machine) {
        List<TypedKeys<?, ?>> declared = new ArrayList<>();
        for (MachineField field : fields) {
            if ((field.isStatic() || field.belongsTo(machine))
                    && field.type() == TypedKeys.class
                    && field.read(machine) instanceof TypedKeys<?, ?> found) {
                declared.add(found);
            }
        }
        return new DeclaredKeys(List.copyOf(declared));
    }

    /** Returns the names of the classes that may have a field with {@link TypedKeys}. */
    private static List<String> owners(MachineJar jar) {
        return jar.files().entrySet().stream()
                .filter(file -> MachineJar.isClass(file.getKey())
                        && !file.getKey().startsWith("io/cairn/statemachine/")
                        && new String(file.getValue(), StandardCharsets.ISO_8859_1)
                                .contains(TypedKeys.class.descriptorString()))
                .map(file -> MachineJar.className(file.getKey()))
                .toList();
    }

    /** Returns the prefixes in the order of their keys. */
    List<Bytes> prefixes() {
        return all.stream()
                .map(keys -> Bytes.utf8(keys.prefix()))
                .distinct()
                .sorted()
                .toList();
    }

    /** During a migration, the code declares the old and the new type for one prefix, and either may read a key. */
    List<TypedKeys<?, ?>> covering(Bytes key) {
        return all.stream()
                .filter(keys -> KeyRange.prefix(Bytes.utf8(keys.prefix())).contains(key))
                .toList();
    }

    /** Returns why these keys cannot read a key that has their prefix, or empty if they can. */
    static <K> Optional<String> problem(TypedKeys<K, ?> keys, Bytes key, Bytes value) {
        Bytes name = Bytes.unsafeWrap(
                Arrays.copyOfRange(key.unsafeArray(), Bytes.utf8(keys.prefix()).length(), key.length()));
        try {
            Bytes rewritten = keys.names().encode(keys.names().decode(name));
            if (!rewritten.equals(name)) {
                return Optional.of(
                        "its name would become " + StoredDataCheck.shown(rewritten) + ", so it could not be found");
            }
            keys.values().decode(value);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
