package io.cairn.store.keys;

import io.cairn.store.engine.Scan;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.Family;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history rows that the keys of one cursor refer to. Keys that were written in key order have adjacent
 * history rows, and a step to the next row costs a fraction of a lookup.
 */
final class HistoryLookups implements AutoCloseable {
    /**
     * The number of point lookups after which an iterator is opened instead. An iterator costs about as much as this
     * many lookups, and many cursors read only a key or two.
     */
    private static final int LOOKUPS_BEFORE_SCAN = 4;

    private final KeyRows rows;
    private int lookups;
    private @Nullable Scan scan;

    HistoryLookups(KeyRows rows) {
        this.rows = rows;
    }

    byte[] row(byte[] key) {
        if (scan == null) {
            if (lookups++ < LOOKUPS_BEFORE_SCAN) {
                return rows.history(key);
            }
            scan = rows.scan(Family.HISTORY, null);
        } else if (mayFollow(scan.key(), key) && scan.next() && Arrays.equals(scan.key(), key)) {
            return scan.value();
        }
        if (!scan.seek(key) || !Arrays.equals(scan.key(), key)) {
            throw missing(RowKeys.historyMain(key));
        }
        return scan.value();
    }

    private static boolean mayFollow(byte[] last, byte[] key) {
        long revisions = RowKeys.historyMain(key) - RowKeys.historyMain(last);
        long sub = RowKeys.historySub(key);
        return revisions == 0 ? sub == RowKeys.historySub(last) + 1 : revisions == 1 && sub == 0;
    }

    static FaultException missing(long revision) {
        return new FaultException(
                "the store refers to a change of revision " + revision + " that is missing from its history");
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
    }
}
