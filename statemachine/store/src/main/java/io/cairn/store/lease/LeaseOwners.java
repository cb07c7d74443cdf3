package io.cairn.store.lease;

import io.cairn.common.Bytes;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;

/**
 * Records which user was granted each lease, so that no user takes all the leases that the leader can hold. Leases of administrators,
 * and those granted before cluster version 7, have no owner.
 *
 * <pre>
 * lease.owner.ID      user
 * lease.count.USER    varint: the number of that user's leases; no row if there is none
 * </pre>
 */
public final class LeaseOwners {
    private LeaseOwners() {}

    public static long count(RowTable meta, String user) {
        byte[] row = meta.row(countKey(user));
        return row == null ? 0 : MetaRows.parse(row, ByteReader::readVarint);
    }

    static void granted(TableOverlay meta, long lease, String user) {
        meta.put(ownerKey(lease), Bytes.utf8(user).unsafeArray());
        setCount(meta, user, count(meta, user) + 1);
    }

    static void ended(TableOverlay meta, long lease) {
        byte[] owner = meta.row(ownerKey(lease));
        if (owner != null) {
            String user = Bytes.unsafeWrap(owner).text();
            meta.delete(ownerKey(lease));
            setCount(meta, user, count(meta, user) - 1);
        }
    }

    private static void setCount(TableOverlay meta, String user, long count) {
        if (count == 0) {
            meta.delete(countKey(user));
        } else {
            meta.put(countKey(user), new ByteWriter().writeVarint(count).toArray());
        }
    }

    private static Bytes ownerKey(long lease) {
        return Bytes.utf8("lease.owner." + lease);
    }

    private static Bytes countKey(String user) {
        return Bytes.utf8("lease.count." + user);
    }
}
