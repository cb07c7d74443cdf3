package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.keys.HistoryCursor;
import io.cairn.store.keys.KeyValueRow;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.UserDataRows;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What takes the space in a store, before compression. Measuring it reads all keys, but no records. Its memory does not
 * depend on the data.
 */
public final class SpaceUsage {
    /** The number of prefixes that are told apart for each kind. Names with further prefixes count only for their kind. */
    public static final int PREFIXES_MAX = 10_000;

    private static final int PREFIX_BYTES_MAX = 256;

    /** The kinds of data. The items of logs are records, and those of keys are all their retained versions. */
    public enum Kind {
        KEYS,
        LOGS,
        MACHINE_KEYS,
        TIMERS,
        CODE,
        DELAYED_APPENDS,
        CURSORS_AND_QUEUES,
        TAG_INDEX,
        IDEMPOTENCY_KEYS
    }

    /** The number of items and their bytes. */
    public record Amount(long items, long bytes) {
        private Amount plus(Amount other) {
            return new Amount(items + other.items, bytes + other.bytes);
        }
    }

    private static final Map<Kind, List<UserDataRows>> UNNAMED_ROWS = Map.of(
            Kind.TIMERS, List.of(UserDataRows.MACHINE_TIMER, UserDataRows.FAILED_TIMER),
            Kind.CODE, List.of(UserDataRows.MACHINE_CODE),
            Kind.DELAYED_APPENDS, List.of(UserDataRows.DELAYED_APPEND),
            Kind.CURSORS_AND_QUEUES, List.of(UserDataRows.LOG_CURSOR, UserDataRows.QUEUE, UserDataRows.WAITING_JOB),
            Kind.TAG_INDEX, List.of(UserDataRows.LOG_TAG),
            Kind.IDEMPOTENCY_KEYS,
                    List.of(
                            UserDataRows.IDEMPOTENCY_KEY,
                            UserDataRows.IDEMPOTENT_RESULT,
                            UserDataRows.IDEMPOTENT_OUTCOME,
                            UserDataRows.IDEMPOTENCY_EXPIRY));

    private final Map<Kind, Amount> totals = new EnumMap<>(Kind.class);
    private final Map<Kind, Map<Bytes, Amount>> prefixes = new EnumMap<>(Kind.class);
    private final int depth;

    private SpaceUsage(int depth) {
        this.depth = depth;
    }

    /**
     * @param depth the number of slashes up to which a name counts as its prefix, not counting one at its start
     */
    public static SpaceUsage of(View view, int depth) {
        SpaceUsage usage = new SpaceUsage(depth);
        try (HistoryCursor history = view.history()) {
            while (history.next()) {
                KeyValue version = KeyValueRow.decode(history.value());
                usage.add(
                        Kind.KEYS,
                        version.key(),
                        1,
                        (long) version.key().length() + version.value().length());
            }
        }
        view.logs()
                .list(
                        KeyRange.all(),
                        log -> usage.add(Kind.LOGS, Bytes.utf8(log.name()), log.next() - log.first(), log.bytes()));
        view.machineKeys()
                .scan(
                        KeyRange.all(),
                        (key, value) -> usage.add(Kind.MACHINE_KEYS, key, 1, (long) key.length() + value.length()));
        UNNAMED_ROWS.forEach((kind, tables) -> tables.forEach(rows -> view.machine()
                .table()
                .scan(
                        rows.range(KeyRange.all()),
                        (key, row) -> usage.add(kind, Bytes.EMPTY, 0, (long) key.length() + row.length))));
        usage.add(Kind.TIMERS, Bytes.EMPTY, view.usage().timers() + view.usage().failedTimers(), 0);
        usage.add(Kind.DELAYED_APPENDS, Bytes.EMPTY, view.logs().delayedCount(), 0);
        return usage;
    }

    private boolean add(Kind kind, Bytes name, long items, long bytes) {
        Amount amount = new Amount(items, bytes);
        totals.merge(kind, amount, Amount::plus);
        Map<Bytes, Amount> known = prefixes.computeIfAbsent(kind, _ -> new HashMap<>());
        Bytes prefix = prefixOf(name.unsafeArray());
        if (!prefix.isEmpty() && (known.size() < PREFIXES_MAX || known.containsKey(prefix))) {
            known.merge(prefix, amount, Amount::plus);
        }
        return true;
    }

    private Bytes prefixOf(byte[] name) {
        int end = 0;
        for (int i = 1, slashes = 0; i < Math.min(name.length, PREFIX_BYTES_MAX) && slashes < depth; i++) {
            if (name[i] == '/') {
                slashes++;
                end = i + 1;
            }
        }
        return Bytes.unsafeWrap(Arrays.copyOf(name, end));
    }

    /** Returns the kinds that take any space, the largest first. */
    public List<Map.Entry<Kind, Amount>> kinds() {
        return largestFirst(totals);
    }

    /** Returns the prefixes of a kind, the largest first. Names without a slash have none. */
    public List<Map.Entry<Bytes, Amount>> prefixes(Kind kind) {
        return largestFirst(prefixes.getOrDefault(kind, Map.of()));
    }

    private static <K extends Comparable<K>> List<Map.Entry<K, Amount>> largestFirst(Map<K, Amount> amounts) {
        return amounts.entrySet().stream()
                .filter(entry -> entry.getValue().bytes() > 0)
                .sorted(Comparator.<Map.Entry<K, Amount>>comparingLong(
                                entry -> -entry.getValue().bytes())
                        .thenComparing(Map.Entry::getKey))
                .toList();
    }
}
