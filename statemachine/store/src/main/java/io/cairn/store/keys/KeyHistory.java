package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.RowKeys.IndexValue;
import io.cairn.store.model.KeyChange;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.List;

/** Finds the changes of one key in the index. */
public final class KeyHistory {
    private KeyHistory() {}

    /** See {@code View.changes}. */
    public static List<KeyChange> read(KeyRows rows, Bytes key, long revision, int limit) {
        List<KeyChange> changes = new ArrayList<>();
        if (revision < rows.compactedRevision()) {
            return changes;
        }
        try (Scan scan = rows.scan(Family.INDEX, RowKeys.indexAfter(key))) {
            boolean found = scan.seek(RowKeys.indexAt(key, revision));
            while (found && changes.size() < limit) {
                KeyChange change = change(rows, scan);
                // Compacted rows remain until they are garbage-collected, and the result must not depend on when that
                // happens.
                boolean compacted = change.revision() <= rows.compactedRevision();
                if (!compacted || !change.deleted()) {
                    changes.add(change);
                }
                found = !compacted && scan.next();
            }
        }
        return changes;
    }

    private static KeyChange change(KeyRows rows, Scan index) {
        long main = RowKeys.indexMain(index.key());
        if (index.value()[0] == IndexValue.DELETE) {
            return new KeyChange(main, true, 0, 0);
        }
        KeyValue put = HistoricalCursor.keyValue(rows, index.key());
        return new KeyChange(main, false, put.value().length(), put.lease());
    }
}
