package io.cairn.server.etcd.snapshotfile;

import java.nio.ByteBuffer;

/** Bucket names, row names and number encodings from {@code server/storage/schema} in etcd 3.7. */
final class Schema {
    static final String ALARM = "alarm";
    static final String AUTH = "auth";
    static final String ROLES = "authRoles";
    static final String USERS = "authUsers";

    /** Cairn's own bucket, which etcd ignores. It holds logs, timers and the state machine. */
    static final String CAIRN = "cairn";

    static final String CLUSTER = "cluster";
    static final String KEY = "key";
    static final String LEASE = "lease";
    static final String MEMBERS = "members";
    static final String MEMBERS_REMOVED = "members_removed";
    static final String META = "meta";

    static final String AUTH_ENABLED = "authEnabled";
    static final String AUTH_REVISION = "authRevision";

    static final String CONSISTENT_INDEX = "consistent_index";
    static final String TERM = "term";
    static final String STORAGE_VERSION = "storageVersion";
    static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
    static final String FINISHED_COMPACTION = "finishedCompactRev";

    private static final int REVISION_BYTES = 17;

    private Schema() {}

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Given an encoded revision, returns the main revision. */
    static long number(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    /** Returns whether a row of the bucket "key" stands for a deletion, which has a mark after its revision. */
    static boolean isTombstone(byte[] row) {
        return row.length > REVISION_BYTES;
    }

    static byte[] revision(long main) {
        return ByteBuffer.allocate(REVISION_BYTES)
                .putLong(main)
                .put((byte) '_')
                .putLong(0)
                .array();
    }
}
