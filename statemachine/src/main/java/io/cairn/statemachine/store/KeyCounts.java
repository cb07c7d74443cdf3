package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Counts the keys of ranges, and caches partial counts. Each page of a list reports how many keys are left, so a list
 * would otherwise take quadratic time. Its pages share their end and their revision, and the keys at a revision never
 * change, so nothing has to be invalidated. Thread-safe.
 */
final class KeyCounts {
    /** Lists that can be in progress at once. The least recently used one is dropped, and counts again. */
    static final int LISTS_MAX = 64;

    /** Keys between two marks: about half a page of Kubernetes. */
    static final int STRIDE = 256;

    /** Heap for one list; with keys of 64 bytes, enough for 200,000 keys. A longer list counts again from there. */
    static final int LIST_BYTES_MAX = 128 << 10;

    /** Heap for a mark, without the bytes of its key. */
    private static final int MARK_BYTES = 96;

    /** @param marks maps a key to the number of keys before it, in a range of {@code total} keys */
    private record Counted(KeyRange range, long revision, long total, NavigableMap<Bytes, Long> marks) {
        /** Whether the other range is the rest of this one, and begins no later than its last mark. */
        boolean covers(KeyRange rest, long at) {
            return at == revision
                    && Objects.equals(rest.end(), range.end())
                    && rest.start().compareTo(range.start()) >= 0
                    && marks.ceilingKey(rest.start()) != null;
        }

        boolean hasKeysOf(Counted other) {
            return revision == other.revision && range.equals(other.range);
        }

        long count(Function<KeyRange, State.Cursor> keys, Bytes start) {
            Map.Entry<Bytes, Long> mark = marks.ceilingEntry(start);
            return countAndClose(keys.apply(new KeyRange(start, mark.getKey()))) + total - mark.getValue();
        }
    }

    /** The most recently used first. */
    private final AtomicReference<List<Counted>> lists = new AtomicReference<>(List.of());

    /**
     * @param keys opens cursors at the revision
     * @param revision must be complete, which that of a running transaction is not
     */
    long count(Function<KeyRange, State.Cursor> keys, KeyRange range, long revision) {
        for (Counted known : Objects.requireNonNull(lists.get())) {
            if (known.covers(range, revision)) {
                putFirst(known);
                return known.count(keys, range.start());
            }
        }
        Counted counted = mark(keys, range, revision);
        if (!counted.marks().isEmpty()) {
            putFirst(counted);
        }
        return counted.total();
    }

    private void putFirst(Counted used) {
        lists.updateAndGet(before -> Stream.concat(
                        Stream.of(used), before.stream().filter(other -> !other.hasKeysOf(used)))
                .limit(LISTS_MAX)
                .toList());
    }

    /** Counts by visiting every key. */
    static long countAndClose(State.Cursor cursor) {
        try (cursor) {
            long count = 0;
            while (cursor.next()) {
                count++;
            }
            return count;
        }
    }

    private static Counted mark(Function<KeyRange, State.Cursor> keys, KeyRange range, long revision) {
        NavigableMap<Bytes, Long> marks = new TreeMap<>();
        Bytes end = range.end();
        long bytes = (long) range.start().length() + (end == null ? 0 : end.length());
        long total = 0;
        try (State.Cursor cursor = keys.apply(range)) {
            for (; cursor.next(); total++) {
                if (total % STRIDE == STRIDE - 1) {
                    bytes += MARK_BYTES + cursor.key().length();
                    if (bytes <= LIST_BYTES_MAX) {
                        marks.put(cursor.key(), total);
                    }
                }
            }
        }
        return new Counted(range, revision, total, marks);
    }
}
