package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Overlay.Change;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowKeys;
import io.cairn.store.row.UserDataRows;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one entry added and deleted in the families that {@link ScanHints} tracks. Each list is in ascending
 * order.
 */
final class RowChanges {
    /**
     * The heap overhead of an instance, including its link in a {@link ScanHintsCache}. The next constant is the
     * overhead of a row.
     */
    private static final int ENTRY_BYTES = 512;

    private static final int ROW_BYTES = 40;

    private final Map<Family, List<Bytes>> added = new EnumMap<>(Family.class);
    private final Map<Family, List<Bytes>> deleted = new EnumMap<>(Family.class);
    private final IndexRows index = new IndexRows();
    private long bytes = ENTRY_BYTES;

    /** Collects the row changes of an entry, which is null if only the metadata changed. */
    RowChanges(@Nullable Overlay entry) {
        if (entry == null) {
            return;
        }
        entry.newest().forEach(this::addKey);
        entry.userData().changes().forEach((key, row) -> {
            if (UserDataRows.family(key) == Family.USER_DATA) {
                add(row.isPresent() ? added : deleted, Family.USER_DATA, key);
            }
        });
        entry.leases().newest().forEach((key, edit) -> add(edit.value() != null ? added : deleted, Family.LEASE, key));
    }

    private void addKey(Change newest) {
        for (Change change = newest; change != null; change = change.older()) {
            index.rows.add(new IndexRows.Row(change.key(), change.main(), change.sub()));
            bytes += 2L * ROW_BYTES + change.key().length();
        }
        int growth = newest.growth();
        if (growth != 0) {
            add(growth > 0 ? added : deleted, Family.LATEST, newest.key());
        }
    }

    private void add(Map<Family, List<Bytes>> rows, Family family, Bytes row) {
        rows.computeIfAbsent(family, absent -> new ArrayList<>()).add(row);
        bytes += ROW_BYTES + row.length();
    }

    /**
     * Returns the added rows. The list is exact for the "latest" family. For other families, it also includes
     * overwritten rows.
     */
    List<Bytes> added(Family family) {
        return family == Family.INDEX ? index : added.getOrDefault(family, List.of());
    }

    /** Returns the deleted rows. The list is exact for the "latest" family, and only a hint for other families. */
    List<Bytes> deleted(Family family) {
        return deleted.getOrDefault(family, List.of());
    }

    /** Returns the estimated heap size of this object, in bytes. */
    long bytes() {
        return bytes;
    }

    /**
     * A list of index rows that encodes a row only when it is read, because the {@link EntryBudget} has no room for
     * another copy of each key.
     */
    private static final class IndexRows extends AbstractList<Bytes> implements RandomAccess {
        private record Row(Bytes key, long main, long sub) {}

        private final List<Row> rows = new ArrayList<>();

        @Override
        public Bytes get(int position) {
            Row row = rows.get(position);
            return Bytes.unsafeWrap(RowKeys.index(row.key(), row.main(), row.sub()));
        }

        @Override
        public int size() {
            return rows.size();
        }
    }
}
