package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.store.RowKeys.IndexValue;
import io.cairn.statemachine.store.View.KeyChange;
import java.util.ArrayList;
import java.util.List;

/** Finds the changes of one key in the index. */
final class KeyHistory {
    private KeyHistory() {}

    /** See {@link View#changes}. */
    static List<KeyChange> read(Rows rows, Bytes key, long revision, int limit) {
        List<KeyChange> changes = new ArrayList<>();
        if (revision < rows.compactedRevision()) {
            return changes;
        }
        try (Scan scan = rows.scan(Family.INDEX, RowKeys.indexAfter(key))) {
            boolean found = scan.seek(RowKeys.indexAt(key, revision));
            while (found && changes.size() < limit) {
                KeyChange change = change(rows, scan);
                // Compacted rows stay until the collector gets to them; the result must not depend on that.
                boolean compacted = change.revision() <= rows.compactedRevision();
                if (!compacted || !change.deleted()) {
                    changes.add(change);
                }
                found = !compacted && scan.next();
            }
        }
        return changes;
    }

    private static KeyChange change(Rows rows, Scan index) {
        long main = RowKeys.indexMain(index.key());
        if (index.value()[0] == IndexValue.DELETE) {
            return new KeyChange(main, true, 0, 0);
        }
        KeyValue put = PastCursor.keyValue(rows, index.key());
        return new KeyChange(main, false, put.value().length(), put.lease());
    }
}
