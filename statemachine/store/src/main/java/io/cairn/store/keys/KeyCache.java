package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.model.KeyValue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the most recently read small keys in decoded form, because reading a value from RocksDB takes two lookups.
 *
 * <p>Each key maps to one slot. A slot holds one key-value and the last revision that changed any key of the slot. The
 * cached value is valid for a reader if that revision is no later than both the reader's revision and the revision at
 * which the value was read. For example, if the slot last changed at revision 5, a value that was read at revision 7 is
 * valid at revisions 6 and 9. A write therefore does not have to evict anything, and does not race with a reader that
 * adds the value that it has read. Thread-safe and non-blocking.
 */
final class KeyCache {
    /** The number of slots. With values of {@link #BYTES_MAX}, the cache takes about 600 KiB of heap. */
    static final int SLOTS = 512;

    /** The maximum combined size of a cached key and its value. */
    static final int BYTES_MAX = 1 << 10;

    private record Read(KeyValue kv, long revision) {}

    private final AtomicReferenceArray<@Nullable Read> reads = new AtomicReferenceArray<>(SLOTS);
    private final AtomicLongArray changed = new AtomicLongArray(SLOTS);

    /**
     * Returns the key-value in a published state, or null if the key is not live.
     *
     * @param stored a function that reads the key from that state on a cache miss
     */
    @Nullable
    KeyValue get(Bytes key, long revision, Supplier<@Nullable KeyValue> stored) {
        int slot = slot(key);
        Read last = reads.get(slot);
        if (last != null && last.kv.key().equals(key) && changed.get(slot) <= Math.min(last.revision, revision)) {
            return last.kv;
        }
        KeyValue kv = stored.get();
        if (kv != null && key.length() + kv.value().length() <= BYTES_MAX) {
            reads.set(slot, new Read(kv, revision));
        }
        return kv;
    }

    /** Records the revision in the slots of the changed keys. Call for every entry, before its state is published. */
    void apply(Iterable<KeyOverlay.Change> changes, long revision) {
        for (KeyOverlay.Change change : changes) {
            changed.set(slot(change.key()), revision);
        }
    }

    private static int slot(Bytes key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }
}
