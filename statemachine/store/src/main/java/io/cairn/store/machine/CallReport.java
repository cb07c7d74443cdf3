package io.cairn.store.machine;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the metrics learn of one call of the state machine.
 *
 * @param name see {@link io.cairn.statemachine.StateMachine#nameOfCommand}
 * @param thrown null if the call has returned
 * @param counts see {@link io.cairn.statemachine.Transaction#count}
 */
public record CallReport(
        Kind kind, String name, long nanos, @Nullable Throwable thrown, Map<String, Long> counts) {
    /** The method of the state machine that was called. */
    public enum Kind {
        COMMAND,
        QUERY,
        TIMER
    }
}
