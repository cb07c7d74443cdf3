package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.model.FaultException;
import java.util.Arrays;

/**
 * Row keys of the history and index families.
 *
 * <p>A history row key is etcd's bucket key: the main and sub revision as 8 big-endian bytes each, separated by '_' and
 * followed by 't' for a delete. An index row key is the key with each 0 byte written as 0 1, then 0 0, then both
 * revisions with all bits flipped. Index rows therefore sort by key, and within a key from newest to oldest.
 */
public final class RowKeys {
    private static final int REVISION_BYTES = 2 * Long.BYTES;
    private static final int BUCKET_KEY_BYTES = REVISION_BYTES + 1;
    private static final int TERMINATOR_BYTES = 2;

    private RowKeys() {}

    public static byte[] history(long main, long sub, boolean deleted) {
        byte[] row = new byte[deleted ? BUCKET_KEY_BYTES + 1 : BUCKET_KEY_BYTES];
        putLong(row, 0, main);
        row[Long.BYTES] = '_';
        putLong(row, Long.BYTES + 1, sub);
        if (deleted) {
            row[BUCKET_KEY_BYTES] = 't';
        }
        return row;
    }

    public static long historyMain(byte[] row) {
        return getLong(row, 0);
    }

    public static long historySub(byte[] row) {
        return getLong(row, Long.BYTES + 1);
    }

    public static boolean isHistory(byte[] row) {
        return (row.length == BUCKET_KEY_BYTES || row.length == BUCKET_KEY_BYTES + 1 && isTombstone(row))
                && row[Long.BYTES] == '_';
    }

    public static boolean isTombstone(byte[] historyRow) {
        return historyRow.length > BUCKET_KEY_BYTES;
    }

    public static byte[] index(Bytes key, long main, long sub) {
        byte[] row = indexRow(key, REVISION_BYTES);
        putLong(row, row.length - REVISION_BYTES, ~main);
        putLong(row, row.length - Long.BYTES, ~sub);
        return row;
    }

    /** Returns the inclusive lower bound of the key's index rows. */
    public static byte[] indexStart(Bytes key) {
        return indexRow(key, 0);
    }

    /**
     * Returns the row key of the newest possible change of the key at or before a revision. A seek to it finds the key
     * as it was at that revision.
     */
    public static byte[] indexAt(Bytes key, long revision) {
        return index(key, revision, Long.MAX_VALUE);
    }

    /** Returns the exclusive upper bound of the key's index rows. */
    public static byte[] indexAfter(Bytes key) {
        byte[] row = indexRow(key, 0);
        row[row.length - 1] = 1;
        return row;
    }

    private static byte[] indexRow(Bytes key, int more) {
        byte[] array = key.unsafeArray();
        int zeros = 0;
        for (byte b : array) {
            if (b == 0) {
                zeros++;
            }
        }
        byte[] row = new byte[array.length + zeros + TERMINATOR_BYTES + more];
        int at = 0;
        for (byte b : array) {
            row[at++] = b;
            if (b == 0) {
                row[at++] = 1;
            }
        }
        return row;
    }

    public static Bytes indexKey(byte[] row) {
        int end = row.length - REVISION_BYTES - TERMINATOR_BYTES;
        if (end < 0) {
            throw new FaultException("the store's index has a row of " + row.length + " bytes");
        }
        byte[] key = new byte[end];
        int length = 0;
        for (int i = 0; i < end; i++) {
            key[length++] = row[i];
            if (row[i] == 0) {
                i++;
            }
        }
        return Bytes.unsafeWrap(length == end ? key : Arrays.copyOf(key, length));
    }

    public static long indexMain(byte[] row) {
        return ~getLong(row, row.length - REVISION_BYTES);
    }

    public static long indexSub(byte[] row) {
        return ~getLong(row, row.length - Long.BYTES);
    }

    private static void putLong(byte[] row, int at, long value) {
        for (int i = 0; i < Long.BYTES; i++) {
            row[at + i] = (byte) (value >>> (56 - 8 * i));
        }
    }

    private static long getLong(byte[] row, int at) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << 8 | row[at + i] & 0xFF;
        }
        return value;
    }

    /** The one byte that an index row holds. */
    public static final class IndexValue {
        public static final byte PUT = 0;
        public static final byte DELETE = 1;

        private static final byte[] PUT_ROW = {PUT};
        private static final byte[] DELETE_ROW = {DELETE};

        private IndexValue() {}

        public static byte[] of(boolean deleted) {
            return deleted ? DELETE_ROW : PUT_ROW;
        }
    }
}
