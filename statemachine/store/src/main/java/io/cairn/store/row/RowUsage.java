package io.cairn.store.row;

import io.cairn.common.Bytes;
import io.cairn.store.model.UserDataUsage;

/** How one kind of the {@link UserDataRows} counts against the quota. */
@FunctionalInterface
public interface RowUsage {
    /** Counts only the bytes of a row. */
    RowUsage BYTES = (key, row) -> new UserDataUsage(0, 0, 0, 0, 0, bytes(key, row));

    UserDataUsage of(Bytes key, byte[] row);

    /** Returns the length of a row's name and value. */
    static long bytes(Bytes key, byte[] row) {
        return key.length() - 1L + row.length;
    }
}
