package io.cairn.store.row;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** One entry's pending changes to a table, layered over the database. */
public final class TableOverlay implements RowTable {
    /** Changes of completed commands. */
    private final Layer done;

    /** The layer that receives changes: the layer of the current command, or of the innermost open {@link Step}. */
    private Layer top;

    private final List<KeyRange> discarded = new ArrayList<>();
    private int discardedBefore;
    private long accesses;

    public TableOverlay(RowTable base) {
        this.done = new Layer(base);
        this.top = new Layer(done);
    }

    /** Begins a command, keeping the previous command's changes. */
    public void begin() {
        done.changes.putAll(top.changes);
        top.changes.clear();
        discardedBefore = discarded.size();
    }

    /** Discards the current command's changes. */
    public void undo() {
        top.changes.clear();
        discarded.subList(discardedBefore, discarded.size()).clear();
    }

    public void put(Bytes key, byte[] row) {
        accesses++;
        top.changes.put(key, Optional.of(row));
    }

    public void delete(Bytes key) {
        accesses++;
        top.changes.put(key, Optional.empty());
    }

    /** Deletes a bounded range of any size at the end of the entry. The range must never be read or written again. */
    public void discard(KeyRange range) {
        discarded.add(range);
    }

    /** Returns the rows that the entry changed, with their current values. An empty value marks a deleted row. */
    public Map<Bytes, Optional<byte[]>> changes() {
        begin();
        return done.changes;
    }

    /** Takes over the changes of a later entry, whose overlay is layered directly over this one. */
    public void merge(TableOverlay later) {
        changes().putAll(later.changes());
        discarded.addAll(later.discarded);
    }

    /** Returns the ranges to delete after the {@link #changes} are written. */
    public List<KeyRange> discarded() {
        return discarded;
    }

    @Override
    public byte @Nullable [] row(Bytes key) {
        accesses++;
        return top.row(key);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
        try (Step visiting = step()) {
            visiting.before.scan(range, counting(visitor));
        }
    }

    @Override
    public void scanBackward(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
        try (Step visiting = step()) {
            visiting.before.scanBackward(range, counting(visitor));
        }
    }

    private BiPredicate<Bytes, byte[]> counting(BiPredicate<Bytes, byte[]> visitor) {
        return (key, row) -> {
            accesses++;
            return visitor.test(key, row);
        };
    }

    /** Like {@link #changes}, for the current command alone. */
    public Map<Bytes, Optional<byte[]>> commandChanges() {
        return top.changes;
    }

    /** Returns how many rows were read or written so far. It measures an entry, and must not affect its outcome. */
    public long accesses() {
        return accesses;
    }

    /** Begins a step, which must be closed before the command ends, and before any step that began earlier. */
    public Step step() {
        return new Step();
    }

    /** A part of the current command whose changes are kept apart from earlier changes until the step is closed. */
    public final class Step implements AutoCloseable {
        private final Layer before = top;

        private Step() {
            top = new Layer(before);
        }

        /** Returns the rows that this step has changed. An empty value marks a deleted row. */
        public Map<Bytes, Optional<byte[]>> changes() {
            return top.changes;
        }

        /** Returns the bytes that this step added, minus the bytes that it removed. Costs one lookup per change. */
        public long growth() {
            long bytes = 0;
            for (Map.Entry<Bytes, Optional<byte[]>> change : top.changes.entrySet()) {
                Bytes key = change.getKey();
                bytes += size(key, change.getValue().orElse(null)) - size(key, before.row(key));
            }
            return bytes;
        }

        private static long size(Bytes key, byte @Nullable [] row) {
            return row == null ? 0 : (long) key.length() + row.length;
        }

        @Override
        public void close() {
            before.changes.putAll(top.changes);
            top = before;
        }
    }

    /**
     * A set of changes on top of another table. The changes must not be modified during a scan. The cost of a scan
     * depends only on the rows that it visits.
     */
    private static final class Layer implements RowTable {
        private final RowTable below;

        /** The changed rows. An empty value marks a deleted row. */
        private final NavigableMap<Bytes, Optional<byte[]>> changes = new TreeMap<>();

        Layer(RowTable below) {
            this.below = below;
        }

        @Override
        public byte @Nullable [] row(Bytes key) {
            Optional<byte[]> changed = changes.get(key);
            return changed == null ? below.row(key) : changed.orElse(null);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            Merge merge = new Merge(changesIn(range), visitor);
            below.scan(range, merge::stored);
            merge.visitChangesBefore(null);
        }

        @Override
        public void scanBackward(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            Merge merge = new Merge(changesIn(range).descendingMap(), visitor);
            below.scanBackward(range, merge::stored);
            merge.visitChangesBefore(null);
        }

        private NavigableMap<Bytes, Optional<byte[]>> changesIn(KeyRange range) {
            Bytes end = range.end();
            return end == null
                    ? changes.tailMap(range.start(), true)
                    : changes.subMap(range.start(), true, range.isEmpty() ? range.start() : end, false);
        }
    }

    /** Interleaves changes with the stored rows, which they replace, in the order of the map of changes. */
    private static final class Merge {
        private final NavigableMap<Bytes, Optional<byte[]>> changed;
        private final Comparator<? super Bytes> order;
        private final BiPredicate<Bytes, byte[]> visitor;
        private Map.@Nullable Entry<Bytes, Optional<byte[]>> next;
        private boolean wanted = true;

        Merge(NavigableMap<Bytes, Optional<byte[]>> changed, BiPredicate<Bytes, byte[]> visitor) {
            this.changed = changed;
            this.order = Objects.requireNonNullElse(changed.comparator(), Comparator.<Bytes>naturalOrder());
            this.visitor = visitor;
            this.next = changed.firstEntry();
        }

        boolean stored(Bytes key, byte[] row) {
            visitChangesBefore(key);
            if (wanted && !changed.containsKey(key)) {
                wanted = visitor.test(key, row);
            }
            return wanted;
        }

        /**
         * Visits the changes that precede a key.
         *
         * @param end the exclusive upper bound, or null to visit all remaining changes
         */
        void visitChangesBefore(@Nullable Bytes end) {
            while (wanted && next != null && (end == null || order.compare(next.getKey(), end) < 0)) {
                Bytes key = next.getKey();
                wanted = next.getValue().map(row -> visitor.test(key, row)).orElse(true);
                next = changed.higherEntry(key);
            }
        }
    }
}
