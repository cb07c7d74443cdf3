package io.cairn.store.leases;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.entry.Owners;
import io.cairn.store.model.Lease;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the leases and the live keys that are attached to them; see {@link LeaseKeys}. */
public record Leases(RowTable table) {
    /** The users against whose shares the leases count. */
    public static final Owners OWNERS = new Owners("lease");

    /** Returns the lease with this ID, or null if there is none. */
    public @Nullable Lease get(long id) {
        byte[] row = table.row(LeaseKeys.lease(id));
        return row == null ? null : LeaseKeys.decode(id, row);
    }

    /**
     * Visits a lease's keys in ascending order until the predicate returns false. The predicate may modify leases
     * and keys.
     *
     * @return whether the predicate accepted every key
     */
    public boolean keys(long id, Predicate<Bytes> wanted) {
        AtomicBoolean all = new AtomicBoolean(true);
        table.scan(KeyRange.prefix(LeaseKeys.key(id, Bytes.EMPTY)), (row, empty) -> {
            all.set(wanted.test(LeaseKeys.attached(row.unsafeArray())));
            return all.get();
        });
        return all.get();
    }

    /** Visits all leases, by unsigned ID. */
    public void all(Consumer<Lease> visitor) {
        table.rows(
                LeaseKeys.LEASES, (key, row) -> visitor.accept(LeaseKeys.decode(LeaseKeys.id(key.unsafeArray()), row)));
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    public static void move(TableOverlay table, Bytes key, long from, long to) {
        if (from != to && from != 0) {
            table.delete(LeaseKeys.key(from, key));
        }
        if (from != to && to != 0) {
            table.put(LeaseKeys.key(to, key), LeaseKeys.ATTACHED);
        }
    }
}
