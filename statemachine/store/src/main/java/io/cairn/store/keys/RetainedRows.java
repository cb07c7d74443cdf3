package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.engine.RowIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tells which rows of the history and the index every peer retains. Of the changes up to the compacted revision, these
 * are only the puts that were current at that revision, because each peer collects the others at its own pace. Each
 * family's rows must be passed in key order.
 */
public final class RetainedRows {
    private final long compacted;

    /** The key of the most recently scanned index row whose revision is at or before the compacted revision. */
    private @Nullable Bytes compactedKey;

    public RetainedRows(long compactedRevision) {
        this.compacted = compactedRevision;
    }

    /**
     * Returns whether a row of the history is retained.
     *
     * @param index an iterator over the index, which this method moves
     */
    public boolean inHistory(byte[] row, byte[] value, RowIterator index) {
        return RowKeys.historyMain(row) > compacted || isKeptInHistory(row, value, index);
    }

    public boolean inIndex(byte[] row, byte[] value) {
        return RowKeys.indexMain(row) > compacted || isKeptInIndex(row, value);
    }

    private boolean isKeptInHistory(byte[] row, byte[] value, RowIterator index) {
        if (RowKeys.isTombstone(row)) {
            return false;
        }
        Bytes key = KeyValueRow.decode(value).key();
        if (!index.seek(RowKeys.indexAt(key, compacted))) {
            index.throwIfFailed();
            return false;
        }
        return Arrays.equals(index.key(), RowKeys.index(key, RowKeys.historyMain(row), RowKeys.historySub(row)));
    }

    /**
     * Returns whether an index row is the put that was current at the compacted revision. The index lists a key's
     * newest change first.
     */
    private boolean isKeptInIndex(byte[] row, byte[] value) {
        Bytes key = RowKeys.indexKey(row);
        boolean newest = compactedKey == null || !compactedKey.equals(key);
        compactedKey = key;
        return newest && value[0] == RowKeys.IndexValue.PUT;
    }
}
