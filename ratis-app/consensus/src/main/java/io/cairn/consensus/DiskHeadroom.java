package io.cairn.consensus;

/** Free space on the store's disk. Thread-safe and cheap. */
public interface DiskHeadroom {
    /** Whether this peer and so many others are low on space that the store must not grow. */
    boolean rejectsWrites();

    /** Whether this peer reports a shortage, or worse. */
    boolean isLow();

    /** Whether this many bytes are free. */
    boolean hasFree(long bytes);
}
