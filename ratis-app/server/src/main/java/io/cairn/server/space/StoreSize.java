package io.cairn.server.space;

/** Reports the size of the store. The methods are thread-safe and fast. */
public interface StoreSize {
    /** Returns the bytes that count against the quota. A value counts once, even if it is stored twice. */
    long bytes();

    /** Returns the estimated size excluding deleted data. */
    long bytesInUse();

    /** Returns the size of the live store's files, excluding snapshots and the Raft log. */
    long bytesOnDisk();
}
