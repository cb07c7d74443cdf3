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
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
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

    private record Key(Family family, Bytes row) {
        long bytes() {
            return ROW_BYTES + (long) row.length();
        }
    }

    /** The time between two writes, and the rows that were looked up in RocksDB meanwhile. */
    private record Generation(Map<Key, Optional<byte[]>> found, AtomicLong foundBytes) {
        Generation() {
            this(new ConcurrentHashMap<>(), new AtomicLong());
        }
    }

    private final long bytesMax;
    private final Map<Key, Optional<byte[]>> rows = new ConcurrentHashMap<>();
    private final Queue<Key> byAge = new ArrayDeque<>();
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
        ended.found().forEach(this::add);
        follow(Family.META, written.meta());
        follow(Family.USER_DATA, written.userData());
        while (bytes > bytesMax) {
            Key oldest = byAge.remove();
            bytes -= oldest.bytes() + length(rows.remove(oldest));
        }
    }

    private void add(Key key, Optional<byte[]> value) {
        if (rows.putIfAbsent(key, value) == null) {
            byAge.add(key);
            bytes += key.bytes() + length(value);
        }
    }

    private void follow(Family family, TableOverlay table) {
        table.changes().forEach((row, value) -> {
            if (isCached(family, row)) {
                replace(new Key(family, row), value);
            }
        });
        if (table.discarded().stream().anyMatch(range -> isCached(family, range.start()))) {
            rows.clear();
            byAge.clear();
            bytes = 0;
        }
    }

    private void replace(Key key, Optional<byte[]> value) {
        if (!fits(key, value)) {
            bytes -= length(rows.remove(key));
            return;
        }
        Optional<byte[]> old = rows.replace(key, value);
        if (old != null) {
            bytes += length(value) - length(old);
        }
    }

    /** Records are written once and rarely looked up, and they have their own family. */
    private static boolean isCached(Family family, Bytes row) {
        return family == Family.META || UserDataRows.family(row) == family;
    }

    private boolean fits(Key key, Optional<byte[]> value) {
        return key.bytes() + length(value) <= bytesMax / ROW_SHARE_DIVISOR;
    }

    private static int length(@Nullable Optional<byte[]> value) {
        return value == null || value.isEmpty() ? 0 : value.get().length;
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
            Key key = new Key(family, row);
            Optional<byte[]> value = rows.get(key);
            // The generation is checked after the row is read, because a write ends it before it changes any row.
            if (value == null || generation != current) {
                value = generation.found().get(key);
            }
            return (value == null ? lookUp(key) : value).orElse(null);
        }

        private Optional<byte[]> lookUp(Key key) {
            misses.increment();
            Optional<byte[]> value = Optional.ofNullable(stored.row(key.row()));
            if (fits(key, value) && generation.foundBytes().addAndGet(key.bytes() + length(value)) <= FOUND_BYTES_MAX) {
                generation.found().put(key, value);
            }
            return value;
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            stored.scan(range, visitor);
        }
    }
}
