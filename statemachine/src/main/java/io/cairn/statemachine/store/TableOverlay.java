package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** One entry's pending changes to a table, layered over the database. */
final class TableOverlay implements RowTable {
    private final RowTable base;
    /** Changes of completed commands; an empty value is a deletion. */
    private final NavigableMap<Bytes, Optional<byte[]>> done = new TreeMap<>();
    /** Changes of the current command. */
    private final NavigableMap<Bytes, Optional<byte[]>> now = new TreeMap<>();

    private final List<KeyRange> discarded = new ArrayList<>();
    private int discardedBefore;

    TableOverlay(RowTable base) {
        this.base = base;
    }

    /** Begins a command, keeping the previous command's changes. */
    void begin() {
        done.putAll(now);
        now.clear();
        discardedBefore = discarded.size();
    }

    /** Discards the current command's changes. */
    void undo() {
        now.clear();
        discarded.subList(discardedBefore, discarded.size()).clear();
    }

    void put(Bytes key, byte[] row) {
        now.put(key, Optional.of(row));
    }

    void delete(Bytes key) {
        now.put(key, Optional.empty());
    }

    /** Deletes a bounded range of any size at the end of the entry. It must never be read or written again. */
    void discard(KeyRange range) {
        discarded.add(range);
    }

    /** The rows that the entry changed, as they are now; an empty one is deleted. */
    Map<Bytes, Optional<byte[]>> changes() {
        begin();
        return done;
    }

    /** To be deleted after the {@link #changes} are written. */
    List<KeyRange> discarded() {
        return discarded;
    }

    /** The bytes that the current command added, less those that it removed. Costs a lookup for each change. */
    long growth() {
        long bytes = 0;
        for (Map.Entry<Bytes, Optional<byte[]>> change : now.entrySet()) {
            Bytes key = change.getKey();
            bytes += size(key, change.getValue().orElse(null)) - size(key, rowBefore(key));
        }
        return bytes;
    }

    private static long size(Bytes key, byte @Nullable [] row) {
        return row == null ? 0 : (long) key.length() + row.length;
    }

    @Override
    public byte @Nullable [] row(Bytes key) {
        Optional<byte[]> changed = now.get(key);
        return changed == null ? rowBefore(key) : changed.orElse(null);
    }

    private byte @Nullable [] rowBefore(Bytes key) {
        Optional<byte[]> changed = done.get(key);
        return changed == null ? base.row(key) : changed.orElse(null);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
        if (range.isEmpty()) {
            return;
        }
        // A copy, since visitors change rows.
        NavigableMap<Bytes, Optional<byte[]>> changed = new TreeMap<>(within(done, range));
        changed.putAll(within(now, range));
        Merge merge = new Merge(changed, visitor);
        base.scan(range, merge::stored);
        merge.visitChangesBefore(null);
    }

    private static <V> NavigableMap<Bytes, V> within(NavigableMap<Bytes, V> rows, KeyRange range) {
        Bytes end = range.end();
        return end == null ? rows.tailMap(range.start(), true) : rows.subMap(range.start(), true, end, false);
    }

    /** Interleaves changes with the stored rows, which they replace. */
    private static final class Merge {
        private final NavigableMap<Bytes, Optional<byte[]>> changed;
        private final BiPredicate<Bytes, byte[]> visitor;
        private boolean wanted = true;

        Merge(NavigableMap<Bytes, Optional<byte[]>> changed, BiPredicate<Bytes, byte[]> visitor) {
            this.changed = changed;
            this.visitor = visitor;
        }

        boolean stored(Bytes key, byte[] row) {
            visitChangesBefore(key);
            if (wanted && !changed.containsKey(key)) {
                wanted = visitor.test(key, row);
            }
            return wanted;
        }

        /** @param end null for all */
        void visitChangesBefore(@Nullable Bytes end) {
            while (wanted
                    && !changed.isEmpty()
                    && (end == null || changed.firstKey().compareTo(end) < 0)) {
                Map.Entry<Bytes, Optional<byte[]>> change = changed.pollFirstEntry();
                wanted = change.getValue()
                        .map(row -> visitor.test(change.getKey(), row))
                        .orElse(true);
            }
        }
    }
}
