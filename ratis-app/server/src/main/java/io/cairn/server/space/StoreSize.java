package io.cairn.server.space;

/** How much disk the store takes. Safe for any thread; quick. */
public interface StoreSize {
    /** Bytes that count against the quota: each value once. */
    long bytes();

    /** The estimated size excluding deleted data. */
    long bytesInUse();

    /** Bytes of the live store's files, without snapshots and without the Raft log. */
    long bytesOnDisk();
}
