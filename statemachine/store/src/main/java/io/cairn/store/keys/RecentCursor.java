package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Scan;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.Family;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys of a range as they were a few changes ago, as the later pages of a paginated read require.
 * Scans the latest versions, and looks up only the keys that have changed since. Unlike {@link HistoricalCursor}, it never
 * has to skip old versions.
 */
public final class RecentCursor implements KeyState.Cursor {
    /**
     * The maximum number of changes between the requested revision and the current revision. With more changes, a
     * {@link HistoricalCursor} is faster for a page of 500 keys.
     */
    public static final int CHANGES_MAX = 2048;

    /** The equivalent of {@link #CHANGES_MAX} in bytes, for large values. Also bounds the heap for the changed keys. */
    static final int CHANGES_BYTES_MAX = 4 << 20;

    /** The number of bytes that cost as much to read as one more change. */
    private static final int BYTES_PER_CHANGE = CHANGES_BYTES_MAX / CHANGES_MAX;

    /** The heap overhead of each key in the set of changed keys, in bytes. */
    private static final int KEY_OVERHEAD = 80;

    private final KeyRows rows;
    private final long revision;
    private final KeyState.Cursor latest;

    /** The changed keys that the cursor has not reached yet. */
    private final NavigableSet<Bytes> changed;

    private boolean latestUsed = true;
    private boolean latestValid;

    /** A cursor on the current key if that key has changed since the revision; otherwise null. */
    private @Nullable HistoricalCursor older;

    private RecentCursor(KeyRows rows, KeyRange range, long revision, NavigableSet<Bytes> changed) {
        this.rows = rows;
        this.revision = revision;
        this.changed = changed;
        this.latest = rows.latest(range);
    }

    /**
     * Opens a cursor, or returns null if too much has changed since the revision.
     *
     * @param affordable tests whether the given number of changes is cheap enough to read
     */
    static @Nullable RecentCursor open(KeyRows rows, KeyRange range, long revision, LongPredicate affordable) {
        // Each revision has at least one change.
        if (!affordable.test(rows.revision() - revision)) {
            return null;
        }
        NavigableSet<Bytes> changed = new TreeSet<>();
        long cost = 0;
        long heapBytes = 0;
        try (Scan history = rows.scan(Family.HISTORY, null)) {
            for (boolean more = history.seek(RowKeys.history(revision + 1, 0, false)); more; more = history.next()) {
                byte[] row = history.value();
                cost += 1 + row.length / BYTES_PER_CHANGE;
                if (heapBytes > CHANGES_BYTES_MAX || !affordable.test(cost)) {
                    return null;
                }
                Bytes key = KeyValueRow.decode(row).key();
                if (range.contains(key) && changed.add(key)) {
                    heapBytes += KEY_OVERHEAD + key.length();
                }
            }
        }
        return new RecentCursor(rows, range, revision, changed);
    }

    @Override
    public boolean next() {
        closeOlder();
        while (older == null) {
            if (latestUsed) {
                latestValid = latest.next();
            }
            if (changed.isEmpty() || latestValid && latest.key().compareTo(changed.first()) < 0) {
                latestUsed = true;
                return latestValid;
            }
            Bytes key = changed.first();
            changed.remove(key);
            latestUsed = latestValid && latest.key().equals(key);
            older = new HistoricalCursor(rows, KeyRange.single(key), revision);
            if (!older.next()) {
                closeOlder();
            }
        }
        return true;
    }

    @Override
    public Bytes key() {
        return older == null ? latest.key() : older.key();
    }

    @Override
    public KeyValue keyValue() {
        return older == null ? latest.keyValue() : older.keyValue();
    }

    @Override
    public KeyValue withoutValue() {
        return older == null ? latest.withoutValue() : older.withoutValue();
    }

    @Override
    public void close() {
        closeOlder();
        latest.close();
    }

    private void closeOlder() {
        if (older != null) {
            older.close();
            older = null;
        }
    }
}
