package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.model.KeyValue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The small keys that were looked up last, decoded. In RocksDB, a value takes two lookups.
 *
 * <p>Each key belongs to one slot, which holds a key-value and the last revision that changed any of its keys. If that
 * revision is no later than two published states, both have the same value for the key. So a write removes nothing, and
 * does not race with a reader that adds what it has read. Thread-safe and non-blocking.
 */
final class KeyCache {
    /** Together with {@link #BYTES_MAX}, about 600 KiB of heap. */
    static final int SLOTS = 512;

    /** The limit for a key and its value. */
    static final int BYTES_MAX = 1 << 10;

    private record Read(KeyValue kv, long revision) {}

    private final AtomicReferenceArray<@Nullable Read> reads = new AtomicReferenceArray<>(SLOTS);
    private final AtomicLongArray changed = new AtomicLongArray(SLOTS);

    /**
     * Returns the key as it is in a published state; null if it is not live.
     *
     * @param stored reads it from that state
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

    /** Call for every entry, before its state is published. */
    void apply(Iterable<Overlay.Change> changes, long revision) {
        for (Overlay.Change change : changes) {
            changed.set(slot(change.key()), revision);
        }
    }

    private static int slot(Bytes key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }
}
