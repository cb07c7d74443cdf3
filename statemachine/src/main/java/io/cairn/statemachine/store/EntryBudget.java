package io.cairn.statemachine.store;

import io.cairn.statemachine.command.Outcome.Reason;

/** The heap that one entry's changes and outcomes retain until it is written; see {@link EntryLimit}. */
final class EntryBudget {
    private final EntryLimit limit;
    /** Charged by all commands so far. */
    private long bytes;
    /** Charged before the current command. */
    private long bytesBefore;

    EntryBudget(EntryLimit limit) {
        this.limit = limit;
    }

    EntryLimit limit() {
        return limit;
    }

    long used() {
        return bytes;
    }

    /** Begins a command. */
    void begin() {
        bytesBefore = bytes;
    }

    /** Returns what the current command took. */
    void undo() {
        bytes = bytesBefore;
    }

    /**
     * Call before retaining memory until the end of the entry.
     *
     * @throws RejectionException if too little is left
     */
    void take(long more) {
        if (bytes + more > limit.bytes()) {
            throw new RejectionException(
                    bytes + more - bytesBefore > limit.bytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        bytes += more;
    }
}
