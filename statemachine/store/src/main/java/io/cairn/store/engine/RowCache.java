package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowTables;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of the meta and user data families that entries have looked up, such as the heads of logs and the state
 * machine's keys, and follows each write. A missing row is kept too. When the cache is full, the oldest rows go first.
 * Thread-safe, because a state machine may read from several threads.
 *
 * <p>The cache holds the rows of one state. A table of an older state bypasses it, so the thread of an abandoned entry
 * can neither see newer rows nor add outdated ones.
 */
public final class RowCache {
    /** The heap that a row takes beyond its key and its value. */
    private static final int ROW_BYTES = 128;

    /** No row may take more than this part of the cache, so that one large value does not displace thousands of rows. */
    private static final int ROW_SHARE_DIVISOR = 64;

    private record Key(Family family, Bytes row) {}

    private final long bytesMax;
    private final Map<Key, Optional<byte[]>> rows = new LinkedHashMap<>();
    private long bytes;
    private long state;
    private long misses;

    public RowCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns tables that read through this cache. They must be those of the last write that it has followed. */
    public synchronized RowTables over(RowTables stored) {
        return new Tables(
                new Table(stored.meta(), Family.META, state),
                new Table(stored.userData(), Family.USER_DATA, state),
                stored.leases());
    }

    /** Follows changes that were written. */
    public synchronized void follow(RowOverlay written) {
        state++;
        follow(Family.META, written.meta());
        follow(Family.USER_DATA, written.userData());
        shrink();
    }

    private void follow(Family family, TableOverlay table) {
        table.changes().forEach((row, value) -> {
            Key key = new Key(family, row);
            Optional<byte[]> old = isCached(family, row) ? rows.replace(key, value) : null;
            if (old != null) {
                bytes += size(key, value) - size(key, old);
                if (size(key, value) > bytesMax / ROW_SHARE_DIVISOR) {
                    bytes -= size(key, value);
                    rows.remove(key);
                }
            }
        });
        if (table.discarded().stream().anyMatch(range -> isCached(family, range.start()))) {
            rows.clear();
            bytes = 0;
        }
    }

    /** Records are written once and rarely looked up, and they have their own family. */
    private static boolean isCached(Family family, Bytes row) {
        return family == Family.META || UserDataRows.family(row) == family;
    }

    private synchronized @Nullable Optional<byte[]> get(Key key, long of) {
        return of == state ? rows.get(key) : null;
    }

    private synchronized void add(Key key, Optional<byte[]> value, long of) {
        misses++;
        if (of == state && size(key, value) <= bytesMax / ROW_SHARE_DIVISOR && rows.putIfAbsent(key, value) == null) {
            bytes += size(key, value);
            shrink();
        }
    }

    private void shrink() {
        for (Iterator<Map.Entry<Key, Optional<byte[]>>> oldest = rows.entrySet().iterator(); bytes > bytesMax; ) {
            Map.Entry<Key, Optional<byte[]>> row = oldest.next();
            bytes -= size(row.getKey(), row.getValue());
            oldest.remove();
        }
    }

    private static long size(Key key, Optional<byte[]> value) {
        return ROW_BYTES + (long) key.row().length() + (value.isPresent() ? value.get().length : 0);
    }

    /** Returns how many lookups have gone to RocksDB. */
    public synchronized long misses() {
        return misses;
    }

    private record Tables(RowTable meta, RowTable userData, RowTable leases) implements RowTables {}

    private final class Table implements RowTable {
        private final RowTable stored;
        private final Family family;
        private final long of;

        Table(RowTable stored, Family family, long of) {
            this.stored = stored;
            this.family = family;
            this.of = of;
        }

        @Override
        public byte @Nullable [] row(Bytes row) {
            if (!isCached(family, row)) {
                return stored.row(row);
            }
            Key key = new Key(family, row);
            Optional<byte[]> value = get(key, of);
            if (value == null) {
                value = Optional.ofNullable(stored.row(row));
                add(key, value, of);
            }
            return value.orElse(null);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            stored.scan(range, visitor);
        }
    }
}
