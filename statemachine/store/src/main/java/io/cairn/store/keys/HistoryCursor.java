package io.cairn.store.keys;

import io.cairn.store.engine.Scan;
import io.cairn.store.row.Family;

/**
 * Iterates over all retained changes, oldest first, encoded as in etcd's "key" bucket: the revision as key and
 * {@code mvccpb.KeyValue} as value. Must be closed before its view. Not thread-safe.
 */
public final class HistoryCursor implements AutoCloseable {
    private final Scan scan;
    private boolean begun;

    public HistoryCursor(KeyRows rows) {
        this.scan = rows.scan(Family.HISTORY, null);
    }

    /** Advances to the next row (initially the first); returns false at the end. */
    public boolean next() {
        if (begun) {
            return scan.next();
        }
        begun = true;
        return scan.seek(RowKeys.history(0, 0, false));
    }

    public byte[] key() {
        return scan.key();
    }

    public byte[] value() {
        return scan.value();
    }

    @Override
    public void close() {
        scan.close();
    }
}
