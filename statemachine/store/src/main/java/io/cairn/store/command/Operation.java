package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Outcome;
import java.util.function.Predicate;

/**
 * An action on the users' data. It can be part of a transaction if it is atomic, and can have a {@link RequestId} if it
 * is a command.
 */
public interface Operation extends Action {
    /** Returns whether these rights cover everything that the operation could read or write, in any branch. */
    boolean isAllowed(Rights rights);

    /** Returns whether the predicate matches a range of keys or logs that the operation could use, in any branch. */
    boolean touches(Predicate<KeyRange> ranges);

    /** Returns the type of the outcome if the operation succeeds. */
    Class<? extends Outcome> result();

    /** Returns false if the operation has {@linkplain Command#parts parts}. */
    default boolean isAtomic() {
        return true;
    }
}
