package io.cairn.junit;

import io.cairn.statemachine.StateMachine;
import java.io.Serializable;
import java.util.function.Supplier;

/**
 * A factory that returns a new instance of a state machine on each call, such as {@code Bank::new}. The factory is
 * serialized and sent to a second JVM, so a lambda may capture only serializable values.
 */
@FunctionalInterface
public interface MachineFactory extends Supplier<StateMachine>, Serializable {}
