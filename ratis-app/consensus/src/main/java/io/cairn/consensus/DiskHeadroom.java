package io.cairn.consensus;

/** Free space on the store's disk. Thread-safe and cheap. */
public interface DiskHeadroom {
    /** Whether the store must not grow, because this peer and too many other peers are low on disk space. */
    boolean rejectsWrites();

    /**
     * Whether the store is known to have space to grow. After a start on a nearly full disk, neither this nor {@link
     * #rejectsWrites} is true until the leader has decided.
     */
    boolean isSufficient();

    /** Whether this peer's free disk space is at the warning level or worse. */
    boolean isLow();

    /** Whether this many bytes are free. */
    boolean hasFree(long bytes);

    /** Whether a member's disk is full, and a majority has space and responds without it. Only the leader knows. */
    boolean isSpared(long member);
}
