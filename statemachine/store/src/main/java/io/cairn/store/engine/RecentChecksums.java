package io.cairn.store.engine;

import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The checksums of the most recent entries; not every entry has a checksum. Written by the apply thread; any thread may
 * read.
 */
public final class RecentChecksums {
    /**
     * The number of checksums that are kept, which covers several seconds of entries at full speed and takes 256 KiB.
     */
    static final int KEPT = 1 << 15;

    /**
     * A ring buffer. Each slot holds a checksum in its low 32 bits and the entry's {@link #lap} in its high 32 bits.
     * Many indexes map to the same slot, and the lap shows which of them the checksum belongs to.
     */
    private final AtomicLongArray slots = new AtomicLongArray(KEPT);

    private volatile long lastIndex;

    public void add(long index, int checksum) {
        slots.set(slot(index), lap(index) << Integer.SIZE | Integer.toUnsignedLong(checksum));
        lastIndex = index;
    }

    /** Returns the index of the newest entry that has a checksum, or 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Returns the checksum after an entry, or empty if this process has no checksum for the entry, or has applied too
     * many entries since.
     */
    public OptionalInt after(long index) {
        long found = slots.get(slot(index));
        return index > 0 && found >>> Integer.SIZE == lap(index) ? OptionalInt.of((int) found) : OptionalInt.empty();
    }

    private static int slot(long index) {
        return Math.floorMod(index, KEPT);
    }

    /**
     * Returns the pass through the ring buffer that an index belongs to. The first pass is 1, so that an empty slot
     * matches no index.
     */
    private static long lap(long index) {
        return index / KEPT + 1;
    }
}
