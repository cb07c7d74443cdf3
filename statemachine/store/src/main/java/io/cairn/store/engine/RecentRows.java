package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the user data rows that the last write changed, if their total size is at most {@link #BYTES_MAX}. The
 * subscribers of a log read its head and the record that was just appended. Immutable.
 */
final class RecentRows {
    static final RecentRows NONE = new RecentRows(Map.of());

    /**
     * The maximum size of the cached rows. It is small because each view may hold its own set of rows, outside any
     * budget. Caching a larger entry would gain little, because lookups are a small part of its cost.
     */
    static final int BYTES_MAX = 4 << 10;

    /** The heap overhead of a row in bytes, excluding its key and value. */
    private static final int ROW_BYTES = 128;

    private final Map<Bytes, Optional<byte[]>> userData;

    private RecentRows(Map<Bytes, Optional<byte[]>> userData) {

        this.userData = userData;
    }

    /** Returns the rows of an entry whose changes are complete and have been written. */
    static RecentRows of(RowOverlay entry) {

        Map<Bytes, Optional<byte[]>> userData = entry.userData().changes();
        return entry.discards() || bytes(userData) > BYTES_MAX ? NONE : new RecentRows(userData);
    }

    private static long bytes(Map<Bytes, Optional<byte[]>> rows) {
        long bytes = 0;
        for (Map.Entry<Bytes, Optional<byte[]>> row : rows.entrySet()) {
            bytes += ROW_BYTES
                    + row.getKey().length()
                    + row.getValue().map(value -> value.length).orElse(0);
        }
        return bytes;
    }

    /** Returns the changes of a family's table. An empty value marks a deleted row. */
    Map<Bytes, Optional<byte[]>> in(Family family) {
        return switch (family) {
            case USER_DATA, RECORDS, EXPIRING, COMMIT_ORDER -> userData;
            case META, LATEST, HISTORY, INDEX, LEASE -> Map.of();
        };
    }
}
