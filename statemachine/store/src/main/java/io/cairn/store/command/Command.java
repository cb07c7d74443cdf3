package io.cairn.store.command;

import java.util.List;

/** An action that a client or a peer proposes, and that the Raft log carries in an {@link Envelope}. */
public interface Command extends Action {
    /** Returns the commands of which this one consists, each of which succeeds or fails on its own. */
    default List<? extends Command> parts() {
        return List.of(this);
    }
}
