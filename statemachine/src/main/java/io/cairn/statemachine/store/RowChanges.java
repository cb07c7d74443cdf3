package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.store.Overlay.Change;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows that one entry added to and deleted from the families of a {@link Layout}, each in ascending order. */
final class RowChanges {
    /** Heap for an instance and its link in a {@link LayoutCache}, and for a row without the bytes of its key. */
    private static final int ENTRY_BYTES = 512;

    private static final int ROW_BYTES = 40;

    private final Map<Family, List<Bytes>> added = new EnumMap<>(Family.class);
    private final Map<Family, List<Bytes>> deleted = new EnumMap<>(Family.class);
    private long bytes = ENTRY_BYTES;

    /** @param entry null if only the metadata changed */
    RowChanges(@Nullable Overlay entry) {
        if (entry == null) {
            return;
        }
        entry.newest().forEach(this::addKey);
        entry.application().changes().forEach((key, row) -> {
            // A log is read from its first record on, so nobody steps over its trimmed ones.
            if (row.isPresent() || !ApplicationRows.LOG_CHUNK.includes(key)) {
                add(row.isPresent() ? added : deleted, Family.APPLICATION, key);
            }
        });
        entry.leases().newest().forEach((key, edit) -> add(edit.value() != null ? added : deleted, Family.LEASE, key));
    }

    private void addKey(Change newest) {
        for (Change change = newest; change != null; change = change.older()) {
            add(added, Family.INDEX, Bytes.unsafeWrap(RowKeys.index(change.key(), change.main(), change.sub())));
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

    /** Exact for the latest keys; in other families, overwritten rows are included. */
    List<Bytes> added(Family family) {
        return added.getOrDefault(family, List.of());
    }

    /** Exact for the latest keys; in other families, only a hint. */
    List<Bytes> deleted(Family family) {
        return deleted.getOrDefault(family, List.of());
    }

    /** An estimate of the heap that this holds. */
    long bytes() {
        return bytes;
    }
}
