package io.cairn.store.engine;

import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLongArray;

/** A checksum for each of the latest entries that has one. Written by the apply thread; any thread may read. */
public final class RecentChecksums {
    /** Several seconds of entries at full speed, in 256 KiB. */
    static final int KEPT = 1 << 15;

    /** The checksum in the low half, and in the high half which of the indices that share the slot it belongs to. */
    private final AtomicLongArray slots = new AtomicLongArray(KEPT);

    private volatile long lastIndex;

    public void add(long index, int checksum) {
        slots.set(slot(index), lap(index) << Integer.SIZE | Integer.toUnsignedLong(checksum));
        lastIndex = index;
    }

    /** The newest entry that has a checksum; 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Empty if this process has no checksum of that entry, or has applied too many since. */
    public OptionalInt after(long index) {
        long found = slots.get(slot(index));
        return index > 0 && found >>> Integer.SIZE == lap(index) ? OptionalInt.of((int) found) : OptionalInt.empty();
    }

    private static int slot(long index) {
        return Math.floorMod(index, KEPT);
    }

    /** From 1, so that an empty slot matches no index. */
    private static long lap(long index) {
        return index / KEPT + 1;
    }
}
