package io.cairn.store.command;

import io.cairn.store.model.Outcome;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * What a {@link Command} and an {@link Operation} declare about themselves. Each is an immutable record that carries
 * every input that could otherwise differ between peers. Only its own package may test its class.
 */
public interface Action {
    /** Writes the tag and then the fields. The {@link Tag} names the method that reads them. */
    void write(CommandWriter out);

    /** Returns the conditions under which this action may be proposed and applied. */
    Terms terms();

    /** Describes this action in one line for an operator, without secrets; see {@link CommandText}. */
    String describe();

    /**
     * Takes effect. The result must be the same on every peer and in every later release, so it must not depend on
     * clocks, random numbers or I/O. To change nothing, throw a {@code CommandRejectedException} or an
     * {@code AbortException}.
     */
    Outcome apply(Scope scope);

    /** Returns whether the predicate matches this action, or one that is nested in it at any depth. */
    default boolean contains(Predicate<Action> matches) {
        return matches.test(this);
    }

    /** Visits this action with its outcome or, for a transaction, each operation that has run. */
    default void visit(Outcome outcome, BiConsumer<Action, Outcome> visitor) {
        visitor.accept(this, outcome);
    }
}
