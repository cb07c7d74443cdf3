package io.cairn.store.entry;

import io.cairn.common.Bytes;
import io.cairn.store.command.Outcome.Reason;

/** The heap that one entry's changes and outcomes retain until it is written; see {@link EntryLimit}. */
public final class EntryBudget {
    /** Overhead of a change, including its map and list entries for the store and for leases. */
    private static final long CHANGE_BYTES = 256;

    /** Heap copies of a key: in the change, the history row and the lease row. */
    private static final long KEY_COPIES = 3;

    private final EntryLimit limit;
    /** The bytes charged by all commands so far. */
    private long bytes;
    /** The bytes charged before the current command. */
    private long bytesBefore;

    public EntryBudget(EntryLimit limit) {
        this.limit = limit;
    }

    public EntryLimit limit() {
        return limit;
    }

    public long used() {
        return bytes;
    }

    /** Begins a command. */
    public void begin() {
        bytesBefore = bytes;
    }

    /** Refunds the bytes that the current command was charged. */
    public void undo() {
        bytes = bytesBefore;
    }

    /**
     * Charges bytes to the budget. Call before retaining memory until the end of the entry.
     *
     * @throws CommandRefusedException if too little is left
     */
    public void take(long more) {
        if (bytes + more > limit.bytes()) {
            throw new CommandRefusedException(
                    bytes + more - bytesBefore > limit.bytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        bytes += more;
    }

    /** The heap bytes of one change of this key, without its value. */
    public static long changeOf(Bytes key) {
        return CHANGE_BYTES + KEY_COPIES * key.length();
    }
}
