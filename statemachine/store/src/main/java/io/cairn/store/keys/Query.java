package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PageRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Evaluates one {@link Range} over a state, by etcd's rules. */
public final class Query {
    /** The number of keys that a request for the first key loads. The second key is loaded to detect truncation. */
    private static final int FIRST_KEYS_MAX = 2;

    /**
     * A request for the first key of a range must also count the range. It counts up to this many keys with the cursor
     * that is already open, which is cheaper than opening another cursor.
     */
    private static final int STEPPED_KEYS_MAX = 16;

    private final KeyState state;
    private final Range range;
    private final long at;
    private final Consumer<KeyValue> candidates;
    private final Runnable examined;
    private long found;

    private Query(KeyState state, Range range, long at, Consumer<KeyValue> candidates, Runnable examined) {
        this.examined = examined;
        this.state = state;
        this.range = range;
        this.at = at;
        this.candidates = candidates;
    }

    public static Outcome run(KeyState state, Range range) {
        return run(state, range, kv -> {}, () -> {});
    }

    /**
     * Evaluates a range and returns its key-values.
     *
     * @param held a callback for each key-value that may be retained on the heap. It may throw to abort.
     * @param examined called for each key that is stepped over. It may throw to abort.
     */
    public static Outcome run(KeyState state, Range range, Consumer<KeyValue> held, Runnable examined) {
        List<KeyValue> kvs = new ArrayList<>();
        Outcome outcome = scan(
                state,
                range,
                kv -> {
                    held.accept(kv);
                    kvs.add(kv);
                    if (kvs.size() / 2 > range.resultsMax()) {
                        keepResults(range, kvs);
                    }
                },
                examined);
        if (!(outcome instanceof Outcome.Range scanned)) {
            return outcome;
        }
        keepResults(range, kvs);
        if (range.keysOnly()) {
            kvs.replaceAll(KeyValue::withoutValue);
        }
        return new Outcome.Range(scanned.revision(), List.copyOf(kvs), scanned.more(), scanned.count());
    }

    private static void keepResults(Range range, List<KeyValue> kvs) {
        Comparator<KeyValue> order = range.comparator();
        if (order != null) {
            kvs.sort(order);
        }
        if (kvs.size() > range.resultsMax()) {
            kvs.subList((int) range.limit(), kvs.size()).clear();
        }
    }

    /** See {@code View.scan}. */
    public static Outcome scan(KeyState state, Range range, Consumer<KeyValue> candidates, Runnable examined) {
        long current = state.revision();
        long at = range.revision() <= 0 ? current : range.revision();
        if (at > current) {
            return new Outcome.Rejected(current, Outcome.Reason.FUTURE_REVISION);
        }
        if (at < state.compactedRevision()) {
            return new Outcome.Rejected(current, Outcome.Reason.COMPACTED);
        }
        Query query = new Query(state, range, at, candidates, examined);
        long count = range.range().isSingle() ? query.single() : query.many();
        return new Outcome.Range(current, List.of(), query.found > range.resultsMax(), count);
    }

    public static Outcome page(KeyState state, PageRequest page) {
        long current = state.revision();
        if (page.revision() > current) {
            return new Outcome.Rejected(current, Outcome.Reason.FUTURE_REVISION);
        }
        if (page.revision() < state.compactedRevision()) {
            return new Outcome.Rejected(current, Outcome.Reason.COMPACTED);
        }
        List<KeyValue> kvs = new ArrayList<>();
        long bytes = 0;
        try (KeyState.Cursor cursor = state.cursor(page.range(), page.revision())) {
            while (cursor.next()) {
                if (kvs.size() == page.keys() || bytes >= page.bytes()) {
                    return new Outcome.Range(current, kvs, true, kvs.size());
                }
                KeyValue kv = cursor.current(!page.keysOnly());
                bytes += kv.key().length() + kv.value().length();
                kvs.add(kv);
            }
        }
        return new Outcome.Range(current, kvs, false, kvs.size());
    }

    /**
     * Evaluates a single-key range: passes a matching key-value to the consumer, and returns the number of keys in the
     * range.
     */
    private long single() {
        Bytes key = range.range().start();
        boolean withValue = !range.keysOnly() && !range.countOnly();
        KeyValue kv = at == state.revision() ? state.current(key, withValue) : state.get(key, at);
        if (kv != null && !range.countOnly() && passes(kv)) {
            candidates.accept(shape(kv));
        }
        return kv == null ? 0 : 1;
    }

    private long many() {
        if (range.countOnly()) {
            return state.count(range.range(), at);
        }
        long limit = loadLimit();
        long countFrom = limit <= FIRST_KEYS_MAX ? STEPPED_KEYS_MAX : limit;
        long count = 0;
        try (KeyState.Cursor cursor = state.cursor(range.range(), at)) {
            for (; cursor.next(); count++) {
                if (count == countFrom) {
                    return count
                            + state.count(
                                    new KeyRange(cursor.key(), range.range().end()), at);
                }
                if (count < limit && (!isFiltered() || passes(cursor.withoutValue()))) {
                    found++;
                    candidates.accept(cursor.current(!range.keysOnly() || range.target() == Range.Target.VALUE));
                } else {
                    examined.run();
                }
            }
        }
        return count;
    }

    /**
     * Returns how many keys to load. That is one key beyond the limit to detect truncation, or all keys if sorting or
     * filtering needs them.
     */
    private long loadLimit() {
        boolean ordered = range.order() == Range.Order.NONE
                || range.order() == Range.Order.ASCEND && range.target() == Range.Target.KEY;
        boolean all = range.limit() <= 0 || !ordered || isFiltered();
        return all || range.limit() == Long.MAX_VALUE ? Long.MAX_VALUE : range.limit() + 1;
    }

    private boolean isFiltered() {
        return range.minModRevision() != 0
                || range.maxModRevision() != 0
                || range.minCreateRevision() != 0
                || range.maxCreateRevision() != 0;
    }

    private boolean passes(KeyValue kv) {
        return within(kv.modRevision(), range.minModRevision(), range.maxModRevision())
                && within(kv.createRevision(), range.minCreateRevision(), range.maxCreateRevision());
    }

    private static boolean within(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private KeyValue shape(KeyValue kv) {
        return range.keysOnly() ? kv.withoutValue() : kv;
    }
}
