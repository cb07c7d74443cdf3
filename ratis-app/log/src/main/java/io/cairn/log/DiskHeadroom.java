package io.cairn.log;

/** Free space on the store's disk. Thread-safe and cheap. */
public interface DiskHeadroom {
    /** Whether this peer and enough others are so low on space that the store must not grow. */
    boolean refuses();

    /** Whether this many bytes are free. */
    boolean has(long bytes);
}
