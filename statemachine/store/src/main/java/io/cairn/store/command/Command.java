package io.cairn.store.command;

import io.cairn.common.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An action that a client or a peer proposes, and that the Raft log carries in an {@link Envelope}. */
public interface Command extends Action {
    /** Returns the commands of which this one consists, each of which succeeds or fails on its own. */
    default List<? extends Command> parts() {
        return List.of(this);
    }

    /** Returns what the state machine receives, or null if this is not one command for it. */
    default @Nullable Bytes machineCommand() {
        return null;
    }
}
