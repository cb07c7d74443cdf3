package io.cairn.store.row;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The column families, in the order in which they are opened. */
public enum Family {
    /** See {@link UserDataRows}. It is RocksDB's default family. */
    USER_DATA("default"),
    /** Maps each live key to its newest version; see {@code LatestRow}. */
    LATEST("latest"),
    /** Maps a revision (main and sub, as in etcd's "key" bucket) to the change that it made. */
    HISTORY("history"),
    /** Maps a key and an inverted revision to whether that change was a delete. A key's newest change sorts first. */
    INDEX("index"),
    /** The store's metadata, including users, roles and sessions; see {@code MetaRows}. */
    META("meta"),
    /** Leases and their attached keys; see {@code LeaseKeys}. */
    LEASE("lease"),
    /** The records of the logs; see {@link UserDataRows#family}. */
    RECORDS("records"),
    /**
     * The records of logs that get trimmed. RocksDB can free a file that mixes them with permanent records only by copying
     * all older files too.
     */
    EXPIRING("expiring"),
    /** The index of the chunks of all logs. Its keys ascend, so RocksDB need not rewrite its tables. */
    COMMIT_ORDER("commit-order");

    private final String label;

    Family(String label) {
        this.label = label;
    }

    public byte[] label() {
        return label.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether a store has this family only from the first write to it. These families come last. */
    public boolean isCreatedOnDemand() {
        return this == EXPIRING || this == COMMIT_ORDER;
    }

    public boolean holdsRecords() {
        return this == RECORDS || this == EXPIRING;
    }

    public static boolean isKnown(byte[] label) {
        return Arrays.stream(values()).anyMatch(family -> Arrays.equals(family.label(), label));
    }
}
