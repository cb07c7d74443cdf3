package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.RowKeys.IndexValue;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.Family;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys of a range as they were at a revision, using the index. A key that has changed since is looked
 * up in the history. The other keys, usually the majority, come from a scan of the latest versions, whose rows contain
 * small values directly and so save that lookup.
 */
public final class HistoricalCursor implements KeyState.Cursor {
    private final KeyRows rows;
    private final KeyRange range;
    private final long revision;
    private final Scan index;
    private final HistoryLookups history;
    private @Nullable Scan latest;

    /** The lower bound of the index rows of the keys after the current key. */
    private byte[] following;

    private Bytes key = Bytes.EMPTY;
    private boolean changedSince;

    HistoricalCursor(KeyRows rows, KeyRange range, long revision) {
        this.rows = rows;
        this.history = new HistoryLookups(rows);
        this.range = range;
        this.revision = revision;
        this.following = RowKeys.indexStart(range.start());
        Bytes end = range.end();
        this.index = rows.scan(Family.INDEX, end == null ? null : RowKeys.indexStart(end));
    }

    @Override
    public boolean next() {
        while (!range.isEmpty() && index.advance(following)) {
            key = RowKeys.indexKey(index.key());
            following = RowKeys.indexAfter(key);
            changedSince = RowKeys.indexMain(index.key()) > revision;
            if ((!changedSince || findOlderChange()) && index.value()[0] == IndexValue.PUT) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the current key's last change at or before the revision; false if the key was created later. */
    private boolean findOlderChange() {
        return index.advance(RowKeys.indexAt(key, revision)) && Arrays.compareUnsigned(index.key(), following) < 0;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public KeyValue keyValue() {
        return changedSince ? keyValue(rows, index.key()) : LatestRow.keyValue(latestRow(), history::row);
    }

    @Override
    public KeyValue withoutValue() {
        return changedSince ? keyValue().withoutValue() : LatestRow.withoutValue(key, latestRow());
    }

    private byte[] latestRow() {
        if (latest == null) {
            Bytes end = range.end();
            latest = rows.scan(Family.LATEST, end == null ? null : end.unsafeArray());
        }
        if (!latest.advance(key.unsafeArray()) || !Arrays.equals(latest.key(), key.unsafeArray())) {
            throw HistoryLookups.missing(RowKeys.indexMain(index.key()));
        }
        return latest.value();
    }

    /** Reads the key-value that the index row of a put refers to. */
    public static KeyValue keyValue(KeyRows rows, byte[] found) {
        return KeyValueRow.decode(
                rows.history(RowKeys.history(RowKeys.indexMain(found), RowKeys.indexSub(found), false)));
    }

    @Override
    public void close() {
        index.close();
        history.close();
        if (latest != null) {
            latest.close();
        }
    }
}
