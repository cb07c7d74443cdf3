package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.RowKeys.IndexValue;
import io.cairn.store.row.Family;

/**
 * Estimates the cost for a {@link HistoricalCursor} to read the first page of a range, in units of reading one change
 * from the history. That cursor visits every key in the index, including keys that were deleted long ago. The estimate
 * examines only as many keys as each call of {@link #reaches} needs, so that estimating costs no more than it can save.
 */
final class HistoricalReadCost implements AutoCloseable {
    /** The cost of one key for a {@link HistoricalCursor}, in units of reading one change. */
    private static final int CHANGES_PER_KEY = 4;

    private static final int PAGE_KEYS = RecentCursor.CHANGES_MAX / CHANGES_PER_KEY;

    /**
     * The number of live keys after which the estimate stops if the revision is old. At such a revision, a
     * {@link HistoricalCursor} costs more than a {@link RecentCursor} only if it has to visit many deleted keys.
     * Finding this many live keys shows that deleted keys do not dominate.
     */
    private static final int SAMPLE_KEYS = 16;

    private final long revision;
    private final Scan index;
    private byte[] following;
    private int liveKeysLeft;
    private long cost = CHANGES_PER_KEY - 1;

    HistoricalReadCost(KeyRows rows, KeyRange range, long revision) {
        Bytes end = range.end();
        this.revision = revision;
        this.index = rows.scan(Family.INDEX, end == null ? null : RowKeys.indexStart(end));
        this.following = RowKeys.indexStart(range.start());
        int page = rows.revision() - revision > RecentCursor.CHANGES_MAX ? SAMPLE_KEYS : PAGE_KEYS;
        this.liveKeysLeft = range.isEmpty() ? 0 : page;
    }

    /** Returns whether the cursor would cost at least as much as reading this many changes. */
    boolean reaches(long changes) {
        while (cost < changes && liveKeysLeft > 0 && index.advance(following)) {
            following = RowKeys.indexAfter(RowKeys.indexKey(index.key()));
            if (RowKeys.indexMain(index.key()) > revision || index.value()[0] == IndexValue.PUT) {
                liveKeysLeft--;
            }
            cost += CHANGES_PER_KEY;
        }
        return cost >= changes;
    }

    @Override
    public void close() {
        index.close();
    }
}
