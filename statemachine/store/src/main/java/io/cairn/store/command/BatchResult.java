package io.cairn.store.command;

import java.util.List;

/** The result of applying one batch. */
public sealed interface BatchResult {
    /** Executed now; one outcome per command, in order. */
    record Executed(List<Outcome> outcomes) implements BatchResult {}

    /** This copy of the batch was ignored and changed nothing. */
    record Skipped(SkipReason reason) implements BatchResult {}

    /** Why a batch was skipped. */
    enum SkipReason {
        /** The store already covers this index (replay after a restart or an install). */
        COVERED,
        /** This sequence number, or a later one, was executed before. */
        DUPLICATE,
        /** A later incarnation of the origin has been seen. */
        OLD_INCARNATION,
        /** The origin is not in the Raft configuration. */
        UNKNOWN_ORIGIN,
        /** Same incarnation, other process: a cloned data directory. */
        CLONED
    }
}
