package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowTables;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of the meta and user data families that entries have looked up, such as the heads of logs and the state
 * machine's keys, and follows each write. A missing row is kept too. When the cache is full, the oldest rows go first.
 *
 * <p>Only the store's writer changes the cache, but any thread of a state machine may read its tables. The cache holds the
 * rows of one state. A table of an older state bypasses it, so the thread of an abandoned entry can neither see newer rows
 * nor add outdated ones.
 */
public final class RowCache {
    /** The heap that a row takes beyond its key and its value. */
    private static final int ROW_BYTES = 128;

    /** No row may take more than this part of the cache, so that one large value does not displace thousands of rows. */
    private static final int ROW_SHARE_DIVISOR = 64;

    /** The size of the rows that may wait for the next write to enter the cache. */
    private static final long FOUND_BYTES_MAX = 1 << 20;

    /** A row, which is also its own key in the maps. A lookup then follows few references, and a write changes no map. */
    private static final class Slot implements Comparable<Slot> {
        private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

        private final Family family;
        private final byte[] key;
        private final int hash;

        /** Null if the row is missing. */
        private volatile byte @Nullable [] value;

        Slot(Family family, Bytes key) {
            this.family = family;
            this.key = key.unsafeArray();
            this.hash = hash(this.key);
        }

        /**
         * The first 100,000 numbers in binary form fall into fewer than 10,000 bins of a map, both with {@link Arrays#hashCode}
         * and with a plain CRC. The multiplication spreads them.
         */
        private static int hash(byte[] key) {
            CRC32C checksum = new CRC32C();
            checksum.update(key);
            return (int) (checksum.getValue() * GOLDEN_RATIO >>> Integer.SIZE);
        }

        long bytes() {
            return bytes(value);
        }

        long bytes(byte @Nullable [] with) {
            return ROW_BYTES + (long) key.length + (with == null ? 0 : with.length);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Slot that && family == that.family && Arrays.equals(key, that.key);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        /** Keeps a lookup logarithmic if clients choose keys with the same hash. */
        @Override
        public int compareTo(Slot other) {
            return family == other.family ? Arrays.compare(key, other.key) : family.compareTo(other.family);
        }
    }

    /** The time between two writes, and the rows that were looked up in RocksDB meanwhile. */
    private record Generation(Map<Slot, Slot> found, AtomicLong foundBytes) {
        Generation() {
            this(new ConcurrentHashMap<>(), new AtomicLong());
        }
    }

    private final long bytesMax;
    private final Map<Slot, Slot> rows = new ConcurrentHashMap<>();
    private final Queue<Slot> byAge = new ArrayDeque<>();
    private final LongAdder misses = new LongAdder();
    private volatile Generation current = new Generation();
    private long bytes;

    public RowCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns tables that read through this cache. They must be those of the last write that it has followed. */
    public RowTables over(RowTables stored) {
        return new Tables(
                new Table(stored.meta(), Family.META, current),
                new Table(stored.userData(), Family.USER_DATA, current),
                stored.leases());
    }

    /** Follows changes that were written. */
    public void follow(RowOverlay written) {
        Generation ended = current;
        current = new Generation();
        ended.found().values().forEach(this::add);
        follow(Family.META, written.meta());
        follow(Family.USER_DATA, written.userData());
        while (bytes > bytesMax) {
            Slot oldest = byAge.remove();
            rows.remove(oldest);
            bytes -= oldest.bytes();
        }
    }

    /** Adds a copy, because the thread of an abandoned entry may still read the original. */
    private void add(Slot found) {
        Slot slot = new Slot(found.family, Bytes.unsafeWrap(found.key));
        slot.value = found.value;
        if (rows.putIfAbsent(slot, slot) == null) {
            byAge.add(slot);
            bytes += slot.bytes();
        }
    }

    private void follow(Family family, TableOverlay table) {
        table.changes().forEach((row, value) -> {
            if (isCached(family, row)) {
                replace(rows.get(new Slot(family, row)), value.orElse(null));
            }
        });
        if (table.discarded().stream().anyMatch(range -> isCached(family, range.start()))) {
            rows.clear();
            byAge.clear();
            bytes = 0;
        }
    }

    private void replace(@Nullable Slot slot, byte @Nullable [] value) {
        if (slot == null) {
            return;
        }
        boolean fits = fits(slot.bytes(value));
        if (!fits) {
            rows.remove(slot);
        }
        bytes -= slot.bytes();
        slot.value = fits ? value : null;
        bytes += slot.bytes();
    }

    /** Records are written once and rarely looked up, and they have their own family. */
    private static boolean isCached(Family family, Bytes row) {
        return family == Family.META || UserDataRows.family(row) == family;
    }

    private boolean fits(long rowBytes) {
        return rowBytes <= bytesMax / ROW_SHARE_DIVISOR;
    }

    /** Returns how many lookups have gone to RocksDB. Thread-safe. */
    public long misses() {
        return misses.sum();
    }

    private record Tables(RowTable meta, RowTable userData, RowTable leases) implements RowTables {}

    private final class Table implements RowTable {
        private final RowTable stored;
        private final Family family;
        private final Generation generation;

        Table(RowTable stored, Family family, Generation generation) {
            this.stored = stored;
            this.family = family;
            this.generation = generation;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Generations with equal rows are still different.
        public byte @Nullable [] row(Bytes row) {
            if (!isCached(family, row)) {
                return stored.row(row);
            }
            Slot key = new Slot(family, row);
            Slot cached = rows.get(key);
            byte[] value = cached == null ? null : cached.value;
            // The generation is checked after the row is read, because a write ends it before it changes any row.
            if (cached != null && generation == current) {
                return value;
            }
            Slot found = generation.found().get(key);
            return found == null ? lookUp(key, row) : found.value;
        }

        private byte @Nullable [] lookUp(Slot slot, Bytes row) {
            misses.increment();
            slot.value = stored.row(row);
            if (fits(slot.bytes()) && generation.foundBytes().addAndGet(slot.bytes()) <= FOUND_BYTES_MAX) {
                generation.found().put(slot, slot);
            }
            return slot.value;
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            stored.scan(range, visitor);
        }

        @Override
        public void scanBackward(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            stored.scanBackward(range, visitor);
        }
    }
}
