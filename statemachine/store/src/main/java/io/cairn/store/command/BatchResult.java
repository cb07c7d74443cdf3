package io.cairn.store.command;

import io.cairn.store.model.Outcome;
import java.util.List;

/** The result of applying one batch. */
public sealed interface BatchResult {
    /** The batch was executed, with one outcome per command, in order. */
    record Executed(List<Outcome> outcomes) implements BatchResult {}

    /** This copy of the batch was ignored and changed nothing. */
    record Skipped(SkipReason reason) implements BatchResult {}

    /** Why a batch was skipped. */
    enum SkipReason {
        /** The store has already applied this entry, which is being replayed after a restart or a snapshot install. */
        COVERED,
        /** This sequence number, or a later one, was executed before. */
        DUPLICATE,
        /**
         * The proposing peer has restarted since it created this batch, and a batch from after that restart was already
         * executed.
         */
        OLD_INCARNATION,
        /** The origin is not in the Raft configuration. */
        UNKNOWN_ORIGIN,
        /** The incarnation matches but the process differs, which indicates a cloned data directory. */
        CLONED
    }
}
