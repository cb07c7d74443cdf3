package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one entry added and deleted in the families that {@link ScanHints} tracks. Each list is in ascending
 * order.
 */
public final class RowChanges {
    /**
     * The heap overhead of an instance, including its link in a {@link ScanHintsCache}. The next constant is the
     * overhead of a row.
     */
    private static final int ENTRY_BYTES = 512;

    public static final int ROW_BYTES = 40;

    private final Map<Family, List<Bytes>> added = new EnumMap<>(Family.class);
    private final Map<Family, List<Bytes>> deleted = new EnumMap<>(Family.class);

    private long bytes = ENTRY_BYTES;

    /** Collects the changes of the tables, which are null if only the metadata changed. */
    public RowChanges(@Nullable RowOverlay entry) {
        if (entry == null) {
            return;
        }
        entry.userData().changes().forEach((key, row) -> {
            Family family = UserDataRows.family(key);
            if (!family.holdsRecords()) {
                add(family, key, row.isPresent());
            }
        });
        entry.leases().changes().forEach((key, row) -> add(Family.LEASE, key, row.isPresent()));
    }

    /** Adds a row that was written or deleted. It must follow the family's earlier rows in key order. */
    public void add(Family family, Bytes row, boolean exists) {
        (exists ? added : deleted)
                .computeIfAbsent(family, absent -> new ArrayList<>())
                .add(row);
        bytes += ROW_BYTES + row.length();
    }

    /** Sets all added rows of a family, as a list that takes the given bytes of heap. */
    public void setAdded(Family family, List<Bytes> rows, long heapBytes) {
        added.put(family, rows);
        bytes += heapBytes;
    }

    /**
     * Returns the added rows. The list is exact for the "latest" family. For other families, it also includes
     * overwritten rows.
     */
    List<Bytes> added(Family family) {
        return added.getOrDefault(family, List.of());
    }

    /** Returns the deleted rows. The list is exact for the "latest" family, and only a hint for other families. */
    List<Bytes> deleted(Family family) {
        return deleted.getOrDefault(family, List.of());
    }

    /** Returns the estimated heap size of this object, in bytes. */
    long bytes() {
        return bytes;
    }
}
