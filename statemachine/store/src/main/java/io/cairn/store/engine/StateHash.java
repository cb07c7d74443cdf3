package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.row.Family;
import io.cairn.store.row.KeyValueRow;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.RowKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A CRC-32C over the rows, in all families, that a client can read. Of the changes up to the compacted revision, it
 * covers only the puts that were current at that revision, because each peer garbage-collects the other changes at its
 * own pace.
 *
 * <p>A peer whose hash differs from the majority's discards its store, so only a new cluster version may change what is
 * hashed.
 */
public final class StateHash {
    /**
     * The number of bytes after which the iterator is reopened. An open iterator keeps tables on disk even after
     * compactions have replaced them.
     */
    private static final long PART_BYTES = 8 << 20;

    private final ReadSnapshot snapshot;
    private final long compacted;
    private final LongConsumer throttle;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

    /** The key of the most recently scanned index row whose revision is at or before the compacted revision. */
    private @Nullable Bytes compactedKey;

    private StateHash(ReadSnapshot snapshot, long compacted, LongConsumer throttle) {
        this.snapshot = snapshot;
        this.compacted = compacted;
        this.throttle = throttle;
    }

    /** Computes the hash. Reads the whole store, which takes seconds to minutes. */
    public static int of(ReadSnapshot snapshot, Rows rows, LongConsumer throttle) {
        StateHash hash = new StateHash(snapshot, rows.compactedRevision(), throttle);
        hash.add(rows.revision());
        hash.add(rows.compactedRevision());
        for (Family family : Family.values()) {
            hash.add(family.label());
            byte[] from = {};
            while (from != null) {
                from = hash.addPart(family, from);
            }
        }
        return (int) hash.crc.getValue();
    }

    /** Returns the first row of the next part, or null at the end of the family. */
    private byte @Nullable [] addPart(Family family, byte[] from) {
        try (RowIterator rows = snapshot.backgroundIterator(family, null);
                RowIterator index = snapshot.backgroundIterator(Family.INDEX, null)) {
            long read = 0;
            for (boolean more = rows.seek(from); more; more = rows.next()) {
                byte[] key = rows.key();
                if (read >= PART_BYTES) {
                    return key;
                }
                byte[] value = rows.value();
                if (!LocalRows.includes(family, key) && isHashed(family, key, value, index)) {
                    add(key);
                    add(value);
                }
                read += key.length + value.length;
                throttle.accept(key.length + value.length);
            }
            rows.throwIfFailed();
            return null;
        }
    }

    private boolean isHashed(Family family, byte[] key, byte[] value, RowIterator index) {
        return switch (family) {
            case HISTORY -> RowKeys.historyMain(key) > compacted || isKeptInHistory(key, value, index);
            case INDEX -> RowKeys.indexMain(key) > compacted || isKeptInIndex(key, value);
            case META -> MetaRows.isReplicated(key);
            case USER_DATA, RECORDS, LATEST, LEASE -> true;
        };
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

    private void add(byte[] bytes) {
        add(bytes.length);
        crc.update(bytes);
    }

    private void add(long value) {
        crc.update(number.clear().putLong(0, value));
    }
}
