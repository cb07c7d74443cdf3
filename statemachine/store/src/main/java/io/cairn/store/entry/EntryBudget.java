package io.cairn.store.entry;

import io.cairn.common.Bytes;
import io.cairn.store.auth.Tenant;
import io.cairn.store.command.Outcome.Reason;
import java.util.HashMap;
import java.util.Map;

/** The heap that one entry's changes and outcomes retain until it is written; see {@link EntryLimit}. */
public final class EntryBudget {
    /** Overhead of a change, including its map and list entries for the store and for leases. */
    private static final long CHANGE_BYTES = 256;

    /** Heap copies of a key: in the change, the history row and the lease row. */
    private static final long KEY_COPIES = 3;

    /** What examining a key counts against a user's share: under a million keys for each entry with the default memory limit. */
    private static final long EXAMINED_KEY_BYTES = 128;

    private final EntryLimit limit;

    /** What each user's commands were charged. It is never refunded, since a command that fails has still taken its time. */
    private final Map<Tenant, Long> byUser = new HashMap<>();

    private Tenant tenant = Tenant.ADMIN;

    /** What the current command's user was charged before it. */
    private long userBytesBefore;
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
    public void begin(Tenant of) {
        tenant = of;
        userBytesBefore = byUser.getOrDefault(of, 0L);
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
        chargeUser(more);
        bytes += more;
    }

    /**
     * Counts a key that a comparison or a filter has examined. That takes no memory, but it holds up all later commands.
     *
     * @throws CommandRefusedException if the user's share is used up
     */
    public void examined() {
        chargeUser(EXAMINED_KEY_BYTES);
    }

    private void chargeUser(long more) {
        if (tenant.kind() != Tenant.Kind.USER) {
            return;
        }
        long charged = byUser.getOrDefault(tenant, 0L) + more;
        if (charged > limit.sharedBytes()) {
            throw new CommandRefusedException(
                    charged - userBytesBefore > limit.sharedBytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        byUser.put(tenant, charged);
    }

    /** The heap bytes of one change of this key, without its value. */
    public static long changeOf(Bytes key) {
        return CHANGE_BYTES + KEY_COPIES * key.length();
    }
}
