package io.cairn.statemachine.store;

import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The running checksums after the latest entries that this store has written. They are equal on peers that have applied
 * those and all earlier entries alike. Written by the apply thread; any thread may read.
 */
public final class RecentChecksums {
    /** Several seconds of entries at full speed, in 256 KiB. */
    static final int KEPT = 1 << 15;

    /** The checksum in the low half, and in the high half which of the indices that share the slot it belongs to. */
    private final AtomicLongArray slots = new AtomicLongArray(KEPT);

    private volatile long lastIndex;

    RecentChecksums() {}

    void add(StoreMetadata written) {
        long index = written.position().index();
        slots.set(slot(index), lap(index) << Integer.SIZE | Integer.toUnsignedLong(written.checksum()));
        lastIndex = index;
    }

    /** The newest entry that has a checksum; 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Empty if this process has not written that entry, or too many since. */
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
