package io.cairn.store.row;

import io.cairn.store.engine.LatestRow;
import io.cairn.store.engine.LeaseKeys;
import io.cairn.store.engine.MetaRows;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The column families, in the order in which they are opened. */
public enum Family {
    /** See {@link UserDataRows}. It is RocksDB's default family. */
    USER_DATA("default"),
    /** Key to its newest version, live keys only; see {@link LatestRow}. */
    LATEST("latest"),
    /** Bucket key (main and sub revision) to the row of that change. */
    HISTORY("history"),
    /** Key and inverted revision to whether that change was a delete: newest change first within a key. */
    INDEX("index"),
    /** Everything that is not keys: see {@link MetaRows}. */
    META("meta"),
    /** Leases and their attached keys; see {@link LeaseKeys}. */
    LEASE("lease");

    private final String label;

    Family(String label) {
        this.label = label;
    }

    public byte[] label() {
        return label.getBytes(StandardCharsets.UTF_8);
    }

    public static boolean isKnown(byte[] label) {
        return Arrays.stream(values()).anyMatch(family -> Arrays.equals(family.label(), label));
    }
}
