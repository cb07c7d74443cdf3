package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RowBatch;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.RowKeys.IndexValue;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowSink;
import java.util.Objects;

/**
 * Deletes history that a compaction made unreachable. A pass scans the rows between the previous and the current
 * compacted revision, and deletes all but each key's newest row in that range. When the pass reaches a key's newest
 * row, it deletes the key's rows from before the range. It also deletes the newest row if that row is a tombstone below
 * the compacted revision. For example, suppose that a key was put at revisions 3, 7 and 9, and the compacted revision
 * rises from 5 to 10. The pass deletes the rows of revisions 3 and 7, and keeps the row of revision 9. Keys unchanged
 * in the range are not visited, so the cost depends on the changes since the last pass, not on the store's size.
 *
 * <p>The collector takes its own RocksDB snapshot, since a published snapshot would not show the last call's progress.
 * Only rows that no new reader can reach are deleted. Each scan of the index covers one key up to the target revision.
 * No row is ever added to that range, so the {@code Gaps} that the scan finds remain valid for all later calls.
 */
public final class HistoryCollector implements AutoCloseable {
    /** The key of the meta row that holds the progress, which differs between peers. */
    public static final byte[] PROGRESS_KEY = Bytes.utf8("collected").unsafeArray();

    private final Database database;
    private final ReadSnapshot snapshot;
    private final KeyRows rows;

    /**
     * Creates a collector with its own snapshot of the database.
     *
     * @param published the keys of the newest published state
     */
    public HistoryCollector(KeyRows published) {
        this.database = published.stored().database();
        this.snapshot = new ReadSnapshot(database);
        this.rows =
                new KeyRows(snapshot.rows(), published.caches(), published.revision(), published.compactedRevision());
        snapshot.learn(Objects.requireNonNull(rows.caches().collected().get()));
    }

    /**
     * Deletes the next part of the unreachable history. Returns the number of rows examined, or 0 if there was nothing
     * to do.
     */
    public int collect(int maxRows) {
        CollectorRow from = CollectorRow.read(rows).towards(rows.compactedRevision());
        if (from.isDone()) {
            return 0;
        }
        try (RowBatch batch = new RowBatch(database)) {
            int examined = scan(from, maxRows, batch);
            batch.write();
            return examined;
        }
    }

    private int scan(CollectorRow from, int maxRows, RowSink batch) {
        int examined = 0;
        CollectorRow reached = new CollectorRow(from.target(), from.target() + 1, 0);
        try (Scan history = rows.scan(Family.HISTORY, RowKeys.history(from.target() + 1, 0, false))) {
            boolean more = history.seek(RowKeys.history(from.main(), from.sub(), false));
            while (more && examined < maxRows) {
                Bytes key = KeyValueRow.decode(history.value()).key();
                try (Scan index = rows.scan(Family.INDEX, RowKeys.indexAfter(key))) {
                    examined += 1 + collectKey(history.key(), key, index, from.target(), batch);
                }
                more = history.next();
            }
            if (more) {
                byte[] next = history.key();
                reached = new CollectorRow(from.target(), RowKeys.historyMain(next), RowKeys.historySub(next));
            }
        }
        batch.put(Family.META, PROGRESS_KEY, reached.encode());
        return Math.max(examined, 1);
    }

    /** Keeps or deletes a history row of the key; returns the number of older rows deleted. */
    private int collectKey(byte[] row, Bytes key, Scan index, long target, RowSink batch) {
        long main = RowKeys.historyMain(row);
        boolean newest = index.seek(RowKeys.indexAt(key, target))
                && RowKeys.indexMain(index.key()) == main
                && RowKeys.indexSub(index.key()) == RowKeys.historySub(row);
        if (!newest) {
            byte[] indexRow = RowKeys.index(key, main, RowKeys.historySub(row));
            batch.put(Family.INDEX, indexRow, null);
            batch.put(Family.HISTORY, row, null);
            // The versions before a tombstone are deleted with it. Otherwise, they would appear to be the previous
            // versions of a later put.
            return RowKeys.isTombstone(row) && index.seek(indexRow) ? deleteOlder(index, batch) : 0;
        }
        if (RowKeys.isTombstone(row) && isPast(main, target)) {
            delete(index, batch);
        }
        return deleteOlder(index, batch);
    }

    /** Deletes the key's rows that are older than the scan's current row, and returns their count. */
    private int deleteOlder(Scan index, RowSink batch) {
        int older = 0;
        while (index.next()) {
            delete(index, batch);
            older++;
        }
        return older;
    }

    /**
     * Returns whether the revision can no longer be watched; a watch may still start at the compacted revision itself.
     */
    private static boolean isPast(long revision, long target) {
        return revision < target;
    }

    private void delete(Scan index, RowSink batch) {
        byte[] row = index.key();
        boolean deleted = index.value()[0] == IndexValue.DELETE;
        batch.put(Family.INDEX, row, null);
        batch.put(Family.HISTORY, RowKeys.history(RowKeys.indexMain(row), RowKeys.indexSub(row), deleted), null);
    }

    @Override
    public void close() {
        rows.caches().collected().set(snapshot.hints());
        snapshot.release();
    }

    /**
     * Garbage collection progress.
     *
     * @param target the compacted revision being collected, or -1; the states at and after this revision, and the
     *     events after it, are intact
     * @param main main revision of the next history row to examine; above the target when done
     * @param sub sub revision of that row
     */
    record CollectorRow(long target, long main, long sub) {
        static final CollectorRow NONE = new CollectorRow(-1, 0, 0);

        /**
         * Moves the target to a later compaction. Keeps the progress, but revisits the old target revision, whose
         * tombstones were kept.
         */
        CollectorRow towards(long next) {
            return next == target ? this : new CollectorRow(next, Math.max(0, Math.min(main, target)), 0);
        }

        boolean isDone() {
            return main > target;
        }

        byte[] encode() {
            return new ByteWriter()
                    .writeFixed64(target)
                    .writeFixed64(main)
                    .writeFixed64(sub)
                    .toArray();
        }

        static CollectorRow read(KeyRows rows) {
            byte[] row = rows.stored().read(Family.META, PROGRESS_KEY);
            return row == null
                    ? NONE
                    : ByteReader.parseRow(
                            row, in -> new CollectorRow(in.readFixed64(), in.readFixed64(), in.readFixed64()));
        }
    }
}
