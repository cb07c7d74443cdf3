package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.engine.RowChanges;
import io.cairn.store.keys.KeyOverlay.Change;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowSink;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/** Turns the changes of keys into the rows of the history, the index and the latest versions. */
public final class KeyWrites {
    private KeyWrites() {}

    /** Writes the rows of each family in key order. */
    public static void write(KeyOverlay keys, RowSink rows) {
        for (Change change : keys.changes()) {
            rows.put(Family.HISTORY, RowKeys.history(change.main(), change.sub(), change.isDelete()), change.row());
        }
        for (Change newest : keys.newest()) {
            for (Change change = newest; change != null; change = change.older()) {
                rows.put(
                        Family.INDEX,
                        RowKeys.index(change.key(), change.main(), change.sub()),
                        RowKeys.IndexValue.of(change.isDelete()));
            }
        }
        for (Change change : keys.newest()) {
            rows.put(Family.LATEST, change.key().unsafeArray(), change.isDelete() ? null : LatestRow.encode(change));
        }
    }

    /** Reports the rows that were added and deleted, for the scan hints. */
    public static void track(KeyOverlay keys, RowChanges changes) {
        IndexRows index = new IndexRows();
        long bytes = 0;
        for (Change newest : keys.newest()) {
            for (Change change = newest; change != null; change = change.older()) {
                index.rows.add(new IndexRows.Row(change.key(), change.main(), change.sub()));
                bytes += 2L * RowChanges.ROW_BYTES + change.key().length();
            }
            int growth = newest.growth();
            if (growth != 0) {
                changes.add(Family.LATEST, newest.key(), growth > 0);
            }
        }
        changes.setAdded(Family.INDEX, index, bytes);
    }

    /**
     * A list of index rows that encodes a row only when it is read, because the {@code EntryBudget} has no room for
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
