package io.cairn.store.entry;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Tenant;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import org.jspecify.annotations.Nullable;

/**
 * Records which user owns each item of a kind, such as a lease, so that each user can be limited to a fair share. Items of
 * administrators, and items from before cluster version 7, have no owner.
 *
 * <pre>
 * KIND.owner.ID      user
 * KIND.count.USER    varint: the number of that user's items; no row if there is none
 * </pre>
 */
public record Owners(String kind) {
    public long count(RowTable meta, String user) {
        byte[] row = meta.row(countKey(user));
        return row == null ? 0 : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    /** Returns the owner of an item, or null if the item has no owner. */
    public @Nullable String of(RowTable meta, long id) {
        byte[] owner = meta.row(ownerKey(id));
        return owner == null ? null : Bytes.unsafeWrap(owner).text();
    }

    /** Records the tenant as the owner of an item that has no owner yet. Does nothing unless the tenant is a user. */
    public void add(TableOverlay meta, long id, Tenant tenant) {
        if (tenant.kind() == Tenant.Kind.USER) {
            meta.put(ownerKey(id), Bytes.utf8(tenant.user()).unsafeArray());
            setCount(meta, tenant.user(), count(meta, tenant.user()) + 1);
        }
    }

    /** Removes the owner of an item, if it has one. */
    public void remove(TableOverlay meta, long id) {
        String user = of(meta, id);
        if (user != null) {
            meta.delete(ownerKey(id));
            setCount(meta, user, count(meta, user) - 1);
        }
    }

    private void setCount(TableOverlay meta, String user, long count) {
        if (count == 0) {
            meta.delete(countKey(user));
        } else {
            meta.put(countKey(user), new ByteWriter().writeVarint(count).toArray());
        }
    }

    private Bytes ownerKey(long id) {
        return Bytes.utf8(kind + ".owner." + id);
    }

    private Bytes countKey(String user) {
        return Bytes.utf8(kind + ".count." + user);
    }
}
