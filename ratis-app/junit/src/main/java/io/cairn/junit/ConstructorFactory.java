package io.cairn.junit;

import io.cairn.statemachine.StateMachine;
import java.lang.reflect.Constructor;

/** Creates a state machine with the no-argument constructor of a class, even if the constructor is private. */
record ConstructorFactory(String className) implements MachineFactory {
    @Override
    public StateMachine get() {
        try {
            Constructor<?> constructor = Class.forName(
                            className, true, Thread.currentThread().getContextClassLoader())
                    .getDeclaredConstructor();
            constructor.setAccessible(true);
            return (StateMachine) constructor.newInstance();
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(
                    className + " needs a constructor without parameters; a nested class must be static", e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create a " + className, e);
        }
    }
}
