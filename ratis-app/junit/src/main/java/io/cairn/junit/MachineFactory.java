package io.cairn.junit;

import io.cairn.statemachine.StateMachine;
import java.io.Serializable;
import java.util.function.Supplier;

/**
 * Creates a new instance of a state machine each time, such as {@code Bank::new}. It is serialized for a second JVM, so
 * a lambda may capture only what is serializable.
 */
@FunctionalInterface
public interface MachineFactory extends Supplier<StateMachine>, Serializable {}
