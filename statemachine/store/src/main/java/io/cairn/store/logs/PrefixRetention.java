package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Retention;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The retention of prefixes. A log without its own retention has that of the longest prefix of its name. It is looked
 * up whenever it is needed, so a change takes effect for all logs in one entry. A timer then walks through the existing
 * logs, because those that nobody writes to need an expiry timer.
 *
 * <pre>
 * 'R' 'p' prefix     the retention
 * 'R' 'l'            count (length:varint prefixes:varint)*: how many prefixes have each length in chars, longest first
 * </pre>
 */
final class PrefixRetention {
    /** The maximum number of prefixes with a retention, which one response can list. */
    static final int COUNT_MAX = 10_000;

    private static final Bytes RULE = Bytes.utf8("p");
    private static final Bytes LENGTHS = UserDataRows.PREFIX_RETENTION.key(Bytes.utf8("l"));

    private final LogRows rows;
    private final Timers walks;

    PrefixRetention(LogRows rows) {
        this.rows = rows;
        this.walks = new Timers(rows.table(), UserDataRows.PREFIX_WALK, rows.budget());
    }

    /** Returns a log's head with the retention that applies to it. */
    static LogHead resolve(RowTable table, LogHead log) {
        byte[] lengths = log.hasOwnRetention() ? null : table.row(LENGTHS);
        if (lengths == null) {
            return log;
        }
        for (int length : lengths(lengths).tailMap(log.name().length(), true).keySet()) {
            Retention rule = load(table, log.name().substring(0, length));
            if (rule != null) {
                return log.with(rule.asInherited(), false);
            }
        }
        return log;
    }

    static @Nullable Retention load(RowTable table, String prefix) {
        // A name can be cut in the middle of a surrogate pair.
        byte[] row = LogSelector.isValid(prefix, true) ? table.row(key(prefix)) : null;
        return row == null ? null : ByteReader.parseRow(row, Retention::read);
    }

    static void visit(RowTable table, BiConsumer<String, Retention> visitor) {
        table.rows(
                key(""),
                (key, row) -> visitor.accept(
                        UserDataRows.name(UserDataRows.name(key)).text(), ByteReader.parseRow(row, Retention::read)));
    }

    /** Returns whether any of these logs waits for cursors. Of a prefix, it examines the first logs and the first longer prefixes. */
    static boolean waitsForCursors(RowTable table, LogSelector logs) {
        if (!logs.isPrefix()) {
            return resolve(table, LogHead.load(table, logs.text())).retention().waitsForCursors();
        }
        int limit = InternalLimit.STEP_ROWS.standard();
        return resolve(table, LogHead.missing(logs.text())).retention().waitsForCursors()
                || table.first(KeyRange.prefix(key(logs.text())), limit).stream()
                        .anyMatch(rule -> ByteReader.parseRow(rule.getValue(), Retention::read)
                                .waitsForCursors())
                || table.first(KeyRange.prefix(LogHead.key(logs.text())), limit).stream()
                        .anyMatch(head ->
                                LogHead.decode("", head.getValue()).retention().waitsForCursors());
    }

    /** Sets the retention of a prefix, or removes it if it is null. */
    void set(String prefix, @Nullable Retention retention) {
        Retention before = load(rows.table(), prefix);
        if (Objects.equals(before, retention)) {
            return;
        }
        if (before == null || retention == null) {
            count(prefix.length(), before == null ? 1 : -1);
        }
        if (retention == null) {
            rows.delete(key(prefix));
        } else {
            ByteWriter out = new ByteWriter();
            retention.write(out);
            rows.put(key(prefix), out.toArray());
        }
        scheduleWalk(prefix, LogHead.key(prefix));
    }

    private void count(int length, int more) {
        NavigableMap<Integer, Integer> lengths =
                lengths(Objects.requireNonNullElse(rows.table().row(LENGTHS), new byte[1]));
        lengths.merge(length, more, Integer::sum);
        lengths.remove(length, 0);
        if (lengths.values().stream().mapToInt(Integer::intValue).sum() > COUNT_MAX) {
            throw AbortException.rejecting(
                    "the cluster has " + COUNT_MAX + " prefixes with a retention; remove those that are unused");
        }
        ByteWriter out = new ByteWriter().writeVarint(lengths.size());
        lengths.forEach((each, count) -> out.writeVarint(each).writeVarint(count));
        rows.put(LENGTHS, out.toArray());
    }

    private static NavigableMap<Integer, Integer> lengths(byte[] row) {
        return ByteReader.parseRow(row, in -> {
            NavigableMap<Integer, Integer> lengths = new TreeMap<>(Comparator.reverseOrder());
            for (int left = in.readCount(); left > 0; left--) {
                lengths.put((int) in.readVarint(), (int) in.readVarint());
            }
            return lengths;
        });
    }

    /** Runs a timer of {@link #walks}, and passes on the names of the next logs that have no retention of their own. */
    void walk(Bytes timer, int logsMax, Consumer<String> inheriting) {
        ByteReader in = new ByteReader(timer.unsafeArray());
        String prefix = in.readText();
        KeyRange rest = new KeyRange(
                in.readBytes(), KeyRange.prefix(LogHead.key(prefix)).end());
        List<Map.Entry<Bytes, byte[]>> heads = rows.table().first(rest, logsMax);
        for (Map.Entry<Bytes, byte[]> head : heads) {
            rows.budget().accept(EntryBudget.changeOf(head.getKey()));
            LogHead log = LogHead.decode(UserDataRows.name(head.getKey()).text(), head.getValue());
            if (!log.hasOwnRetention()) {
                inheriting.accept(log.name());
            }
        }
        if (heads.size() == logsMax) {
            scheduleWalk(prefix, heads.get(logsMax - 1).getKey().next());
        }
    }

    private void scheduleWalk(String prefix, Bytes from) {
        walks.schedule(
                Bytes.unsafeWrap(
                        new ByteWriter().writeText(prefix).writeBytes(from).toArray()),
                0);
    }

    private static Bytes key(String prefix) {
        return UserDataRows.PREFIX_RETENTION.key(RULE, Bytes.utf8(prefix));
    }
}
