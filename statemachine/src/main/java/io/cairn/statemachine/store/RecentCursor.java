package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.KeyValue;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of a range as they were a few changes ago, as the later pages of a list do: scans the latest versions,
 * and looks up only the keys that have changed since. Unlike {@link PastCursor}, it never has to skip old versions.
 */
final class RecentCursor implements State.Cursor {
    /** With more changes than this, a {@link PastCursor} is faster for a page of 500 keys. */
    static final int CHANGES_MAX = 2048;

    /** The same for large values. */
    static final int CHANGES_BYTES_MAX = 4 << 20;

    /** A {@link PastCursor} spends about as much on one key as reading this many changes costs. */
    private static final int CHANGES_PER_KEY = 4;

    private final Rows rows;
    private final long revision;
    private final State.Cursor latest;

    /** The changed keys that are still ahead. */
    private final NavigableSet<Bytes> changed;

    private boolean latestUsed = true;
    private boolean latestValid;

    /** Is at the current key, if that has changed since the revision. */
    private @Nullable PastCursor older;

    private RecentCursor(Rows rows, KeyRange range, long revision, NavigableSet<Bytes> changed) {
        this.rows = rows;
        this.revision = revision;
        this.changed = changed;
        this.latest = rows.latest(range);
    }

    /** Whether the revision is recent enough, and the range large enough, to be worth reading all changes since. */
    static boolean suits(Rows rows, KeyRange range, long revision) {
        long behind = rows.revision() - revision;
        if (behind > CHANGES_MAX) {
            return false;
        }
        // A PastCursor also visits the keys that were deleted since the last compaction, so they count here.
        Bytes end = range.end();
        try (Scan index = rows.scan(Family.INDEX, end == null ? null : RowKeys.indexStart(end))) {
            byte[] following = RowKeys.indexStart(range.start());
            long missing = behind / CHANGES_PER_KEY;
            for (; missing > 0 && !range.isEmpty() && index.advance(following); missing--) {
                following = RowKeys.indexAfter(RowKeys.indexKey(index.key()));
            }
            return missing == 0;
        }
    }

    /** Returns null if too much has changed since the revision. */
    static @Nullable RecentCursor open(Rows rows, KeyRange range, long revision) {
        NavigableSet<Bytes> changed = new TreeSet<>();
        int changes = 0;
        long bytes = 0;
        try (Scan history = rows.scan(Family.HISTORY, null)) {
            for (boolean more = history.seek(RowKeys.history(revision + 1, 0, false)); more; more = history.next()) {
                byte[] row = history.value();
                bytes += row.length;
                if (++changes > CHANGES_MAX || bytes > CHANGES_BYTES_MAX) {
                    return null;
                }
                Bytes key = KeyValueRow.decode(row).key();
                if (range.contains(key)) {
                    changed.add(key);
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
            older = new PastCursor(rows, KeyRange.single(key), revision);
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
