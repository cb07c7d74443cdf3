package io.cairn.store.row;

import io.cairn.common.Bytes;

/**
 * The rows that entries write, but that are excluded when peers compare their data. They hold the state machine's
 * results and messages, which may differ between peers that have the same data, for example in the order of a map. No
 * command's effect may depend on their contents. The rows that describe a peer's record files are local too.
 */
public final class LocalRows {
    /** The key prefix of local rows in the meta family. */
    public static final String META_PREFIX = "local.";

    private static final Bytes META = Bytes.utf8(META_PREFIX);

    private LocalRows() {}

    public static boolean includes(Family family, byte[] row) {
        if (family == Family.META) {
            return Bytes.unsafeWrap(row).startsWith(META);
        }
        if (family == Family.RECORDS) {
            return !UserDataRows.LOG_CHUNK.includes(Bytes.unsafeWrap(row));
        }
        return family == Family.USER_DATA && isLocalUserData(Bytes.unsafeWrap(row));
    }

    /**
     * Returns whether a row of the user data family is local. The usage row is local because it includes the size of
     * results.
     */
    private static boolean isLocalUserData(Bytes key) {
        return UserDataRows.MACHINE_NOTE.includes(key)
                || UserDataRows.IDEMPOTENT_RESULT.includes(key)
                || UserDataRows.IDEMPOTENT_OUTCOME.includes(key)
                || UserDataRows.USAGE.includes(key);
    }
}
