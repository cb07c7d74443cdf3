package io.cairn.server.machine;

import io.cairn.server.machine.FieldUsage.Use;
import io.cairn.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a field in which a state machine keeps state. Such code returns correct results at first, but snapshots and
 * backups lack its state. The check inspects the static fields that the code uses, and the objects that those fields and
 * the instance refer to. Not thread-safe.
 */
public final class MutableFields {
    private static final Use UNKNOWN = new Use(false, true, true);

    /** @param holder describes where the value was found */
    private record Held(Object value, String holder, Use use) {}

    private final ApplicationClasses classes;
    private final FieldUsage usage;
    private final Deque<Held> pending = new ArrayDeque<>();
    private @Nullable String found;

    private MutableFields(ApplicationClasses classes) {
        this.classes = classes;
        this.usage = new FieldUsage(classes);
    }

    /** Returns a message that names the field and the remedy, or empty if there is no such field. Initializes classes. */
    public static Optional<String> problem(StateMachine machine) {
        MutableFields check = new MutableFields(ApplicationClasses.of(machine.getClass()));
        Map<MachineField, Use> uses = Map.of();
        Map<MachineField, Use> before;
        // An object reveals more code, which may use more fields.
        do {
            before = uses;
            check.inspectAll(machine, before);
            uses = check.usage.uses();
        } while (check.found == null && !uses.equals(before));
        return Optional.ofNullable(check.found)
                .map(
                        where -> "the state machine keeps state in " + where
                                + ", which is lost at a restart. Store it in"
                                + " the state machine's keys, or use LogReplica for state in memory. Make a constant immutable,"
                                + " and declare a field that affects no result as transient; see docs/guides/state-machines.md");
    }

    private void inspectAll(StateMachine machine, Map<MachineField, Use> uses) {
        pending.add(new Held(machine, "its own object", UNKNOWN));
        uses.forEach((field, use) -> {
            if (field.isStatic() && !field.isSynthetic()) {
                inspectField(null, field, use);
            }
        });
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        while (found == null && !pending.isEmpty()) {
            Held held = pending.remove();
            if (MutableValues.holdsState(held.value(), held.use())) {
                found = held.holder() + " (" + held.value().getClass().getSimpleName() + ")";
            } else if (seen.add(held.value())) {
                inspectContent(held, uses);
            }
        }
    }

    private void inspectContent(Held held, Map<MachineField, Use> uses) {
        Object value = held.value();
        MutableValues.elements(value).forEach(element -> hold(element, held.holder(), held.use()));
        if (!classes.contains(value.getClass())) {
            return;
        }
        usage.addInstanceOf(value.getClass());
        if (value.getClass().isHidden()) {
            for (MachineField captured : MachineField.declaredIn(value.getClass())) {
                hold(read(captured, value), "a variable that a lambda captures", UNKNOWN);
            }
        }
        uses.forEach((field, use) -> {
            if (field.belongsTo(value)) {
                inspectField(value, field, use);
            }
        });
    }

    private void inspectField(@Nullable Object owner, MachineField field, Use use) {
        if (field.isTransient() || found != null) {
            return;
        }
        String name = "the field " + field;
        if (use.assigns()) {
            found = name;
        } else {
            hold(read(field, owner), name, use);
        }
    }

    private void hold(@Nullable Object value, String holder, Use use) {
        if (value != null) {
            pending.add(new Held(value, holder, use));
        }
    }

    /** Returns null for a field of a class whose initializer fails. */
    private static @Nullable Object read(MachineField field, @Nullable Object owner) {
        try {
            return field.read(owner);
        } catch (LinkageError unreadable) {
            return null;
        }
    }
}
