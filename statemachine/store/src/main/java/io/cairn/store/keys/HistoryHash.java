package io.cairn.store.keys;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Scan;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.Family;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Computes etcd's HashKV, which is a CRC-32C over the word "key" and the history rows in order. A change at or before
 * the compacted revision is included only if it is a put that is still the key's current version at the hashed
 * revision. The hash therefore does not depend on the progress of garbage collection.
 *
 * <p>If no key is live at the hashed revision, etcd hashes the rows that its garbage collection has left. This class
 * then hashes the rows that a completed collection would leave.
 */
public final class HistoryHash {
    private static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);

    private HistoryHash() {}

    public static HashResult of(KeyRows rows, long revision) {
        long at = revision == 0 ? rows.revision() : revision;
        if (at > rows.revision()) {
            return new HashResult.Rejected(Outcome.Reason.FUTURE_REVISION);
        }
        // For a negative revision, etcd hashes an empty history.
        if (at > 0 && at < rows.compactedRevision()) {
            return new HashResult.Rejected(Outcome.Reason.COMPACTED);
        }
        return new HashResult.Hash(hash(rows, at), at, rows.compactedRevision());
    }

    private static int hash(KeyRows rows, long at) {
        CRC32C crc = new CRC32C();
        crc.update(BUCKET);
        if (at < 0) {
            return (int) crc.getValue();
        }
        long keptAt = isAnyLive(rows, at) ? at : rows.compactedRevision();
        try (Scan history = rows.scan(Family.HISTORY, RowKeys.history(at + 1, 0, false));
                Scan index = rows.scan(Family.INDEX, null)) {
            for (boolean more = history.seek(RowKeys.history(0, 0, false)); more; more = history.next()) {
                byte[] key = history.key();
                byte[] value = history.value();
                boolean counts = RowKeys.historyMain(key) > rows.compactedRevision()
                        || !RowKeys.isTombstone(key) && isNewest(index, key, KeyValueRow.decode(value), keptAt);
                if (counts) {
                    crc.update(key);
                    crc.update(value);
                }
            }
        }
        return (int) crc.getValue();
    }

    private static boolean isAnyLive(KeyRows rows, long at) {
        try (KeyState.Cursor cursor = rows.cursor(KeyRange.all(), at)) {
            return cursor.next();
        }
    }

    private static boolean isNewest(Scan index, byte[] historyKey, KeyValue kv, long at) {
        long main = RowKeys.historyMain(historyKey);
        return index.seek(RowKeys.indexAt(kv.key(), at))
                && Arrays.equals(index.key(), RowKeys.index(kv.key(), main, RowKeys.historySub(historyKey)));
    }
}
