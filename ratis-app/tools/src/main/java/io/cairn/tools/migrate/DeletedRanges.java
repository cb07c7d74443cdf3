package io.cairn.tools.migrate;

import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Op;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reconstructs the old cluster's range deletes, which a watch reports only as individual keys. */
record DeletedRanges(MigrationEndpoints clusters) {
    /**
     * Returns the operations that reproduce a change.
     *
     * @param single converts one event to an operation
     */
    List<Op> operations(Change change, Function<WatchEvent, Op> single) throws InterruptedException {
        List<WatchEvent> events = change.events();
        NavigableSet<Bytes> puts = events.stream()
                .filter(event -> !event.deleted())
                .map(event -> event.kv().key())
                .collect(Collectors.toCollection(TreeSet::new));
        List<Op> ops = new ArrayList<>();
        int from = 0;
        while (from < events.size()) {
            int to = from;
            while (to < events.size() && events.get(to).deleted()) {
                to++;
            }
            if (to == from) {
                ops.add(single.apply(events.get(from)));
                from++;
            } else {
                merge(events.subList(from, to), puts, ops);
                from = to;
            }
        }
        return ops;
    }

    /** Emits one range delete if it covers no other keys; otherwise recurses on both halves. */
    private void merge(List<WatchEvent> deletes, NavigableSet<Bytes> puts, List<Op> ops) throws InterruptedException {
        KeyRange range = deletes.size() == 1
                ? KeyRange.key(key(deletes, 0))
                : KeyRange.between(
                        key(deletes, 0), key(deletes, deletes.size() - 1).next());
        if (deletes.size() == 1 || isRun(deletes, puts) && count(range) == deletes.size()) {
            ops.add(Op.delete(range, DeleteOptions.DEFAULTS));
            return;
        }
        int half = deletes.size() / 2;
        merge(deletes.subList(0, half), puts, ops);
        merge(deletes.subList(half, deletes.size()), puts, ops);
    }

    /** Returns whether the deleted keys are in ascending order, and the change puts no key between them. */
    private static boolean isRun(List<WatchEvent> deletes, NavigableSet<Bytes> puts) {
        return IntStream.range(1, deletes.size())
                        .allMatch(i -> key(deletes, i - 1).compareTo(key(deletes, i)) < 0)
                && puts.subSet(key(deletes, 0), true, key(deletes, deletes.size() - 1), true)
                        .isEmpty();
    }

    private static Bytes key(List<WatchEvent> events, int index) {
        return events.get(index).kv().key();
    }

    private long count(KeyRange range) throws InterruptedException {
        return clusters.retry()
                .untilResponse(() -> clusters.target().kv().range(range, GetOptions.DEFAULTS.countOnly()))
                .count();
    }
}
