package io.cairn.server.machine;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A field in the code of a state machine. Only this class uses reflection on that code, and it only reads. */
record MachineField(Field field) {
    static List<MachineField> declaredIn(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).map(MachineField::new).toList();
    }

    String name() {
        return field.getName();
    }

    Class<?> type() {
        return field.getType();
    }

    boolean isStatic() {
        return Modifier.isStatic(field.getModifiers());
    }

    boolean isTransient() {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Returns whether the compiler or an agent has added the field. */
    boolean isSynthetic() {
        return field.isSynthetic();
    }

    /** Returns whether this is an instance field of the object. */
    boolean belongsTo(Object object) {
        return !isStatic() && field.getDeclaringClass().isInstance(object);
    }

    /**
     * Returns the value, or null if the field's module is not open. Initializes the field's class.
     *
     * @param owner ignored for a static field
     */
    @Nullable
    Object read(@Nullable Object owner) {
        try {
            return field.trySetAccessible() ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the field was made accessible", e);
        }
    }

    @Override
    public String toString() {
        return field.getDeclaringClass().getName() + "." + name();
    }
}
