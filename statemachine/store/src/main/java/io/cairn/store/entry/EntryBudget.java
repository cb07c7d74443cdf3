package io.cairn.store.entry;

import io.cairn.common.Bytes;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Tenant;
import java.util.HashMap;
import java.util.Map;

/** The heap that one entry's changes and outcomes retain until the entry is written. See {@link EntryLimit}. */
public final class EntryBudget {
    /** Overhead of a change, including its map and list entries for the store and for leases. */
    private static final long CHANGE_BYTES = 256;

    /** Overhead of a {@link KeyValue}, excluding key and value. */
    private static final long KEY_VALUE_BYTES = 128;

    /** The number of heap copies of a key: in the change, the history row and the lease row. */
    private static final long KEY_COPIES = 3;

    /**
     * The bytes that are charged to a user's share for each examined key. With the default memory limit, a user can
     * examine fewer than a million keys per entry.
     */
    private static final long EXAMINED_KEY_BYTES = 128;

    /** The index rows that the tag conditions of one command may scan, which takes some tens of milliseconds. */
    public static final InternalLimit SCANNED_ROWS_MAX = new InternalLimit("scanned rows", 32_768, 8);

    private final EntryLimit limit;

    /**
     * The bytes charged to each user's commands. They are never refunded, because a command that fails has still taken
     * time.
     */
    private final Map<Tenant, Long> byUser = new HashMap<>();

    private Tenant tenant = Tenant.ADMIN;

    /** The bytes charged to the current command's user before that command began. */
    private long userBytesBefore;
    /** The bytes charged by all commands so far. */
    private long bytes;
    /** The bytes charged before the current command. */
    private long bytesBefore;

    private long scannedRows;
    private long scannedBefore;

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
        scannedBefore = scannedRows;
    }

    /** Refunds the bytes that the current command was charged. */
    public void undo() {
        bytes = bytesBefore;
    }

    /**
     * Charges bytes to the budget. Call before retaining memory until the end of the entry.
     *
     * @throws CommandRejectedException if too little is left
     */
    public void take(long more) {
        if (bytes + more > limit.bytes()) {
            throw new CommandRejectedException(
                    bytes + more - bytesBefore > limit.bytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        chargeUser(more);
        bytes += more;
    }

    /** Charges a key-value that an outcome retains. */
    public void take(KeyValue kv) {
        take(KEY_VALUE_BYTES + kv.key().length() + kv.value().length());
    }

    /**
     * Charges the user for a key that a comparison or a filter has examined. Examining a key takes no memory, but it
     * delays all later commands.
     *
     * @throws CommandRejectedException if the user's share is used up
     */
    public void examined() {
        chargeUser(EXAMINED_KEY_BYTES);
    }

    /**
     * Counts an index row that a tag condition has scanned, and returns whether the command is still within its limit.
     *
     * @throws CommandRejectedException if the earlier commands of the entry have scanned as much as one command may
     */
    public boolean scan() {
        CommandRejectedException.require(scannedBefore <= SCANNED_ROWS_MAX.get(), Reason.ENTRY_FULL);
        return ++scannedRows - scannedBefore <= SCANNED_ROWS_MAX.get();
    }

    private void chargeUser(long more) {
        if (tenant.kind() != Tenant.Kind.USER) {
            return;
        }
        long charged = byUser.getOrDefault(tenant, 0L) + more;
        if (charged > limit.sharedBytes()) {
            throw new CommandRejectedException(
                    charged - userBytesBefore > limit.sharedBytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        byUser.put(tenant, charged);
    }

    /** Returns the heap bytes of one change of this key, without its value. */
    public static long changeOf(Bytes key) {
        return CHANGE_BYTES + KEY_COPIES * key.length();
    }
}
