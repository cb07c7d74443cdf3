package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.row.Family;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Finds gaps, which are key ranges without live rows, while rows are being deleted in key order. For example, a range
 * delete or a queue consumer deletes rows in this order. Finding a gap early lets even the first scan skip its
 * tombstones. The work is proportional to the number of deletes. Only the apply thread may use this class.
 */
final class DeletedRuns {
    /** The minimum number of deletes between two gap searches in a family. */
    private static final int DELETES_MIN = 128;

    /**
     * The number of tombstones and old versions that a gap search may step over, per deleted row. A deleted row leaves
     * a tombstone and its old versions, of which RocksDB visits at most nine.
     */
    private static final int SKIPS_PER_DELETE = 12;

    /** The deletes since the last search. */
    private record Run(Bytes first, long deletes) {
        Run plus(Run other) {
            return new Run(first.compareTo(other.first) <= 0 ? first : other.first, deletes + other.deletes);
        }
    }

    private final Map<Family, Run> runs = new EnumMap<>(Family.class);

    /**
     * Records an entry's deletes, and searches for a gap once enough deletes have accumulated.
     *
     * @param snapshot a snapshot that includes the changes
     */
    void follow(RowChanges changes, ReadSnapshot snapshot) {
        for (Family family : ScanHints.FAMILIES) {
            List<Bytes> deleted = changes.deleted(family);
            if (!deleted.isEmpty()) {
                Run run = runs.merge(family, new Run(deleted.get(0), deleted.size()), Run::plus);
                if (run.deletes() >= DELETES_MIN) {
                    runs.remove(family);
                    new GapSearch(snapshot, family).explore(run.first(), SKIPS_PER_DELETE * run.deletes());
                }
            }
        }
    }
}
