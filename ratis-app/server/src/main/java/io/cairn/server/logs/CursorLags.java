package io.cairn.server.logs;

import io.cairn.common.Shard;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts the records after each cursor, which its consumer has yet to process. For a cursor on a prefix of log names,
 * this requires a scan. As long as the cursor does not move, each scan continues where the previous one ended, so an
 * idle cursor is cheap however busy other logs are. Thread-safe.
 */
public final class CursorLags {
    /**
     * The maximum number of index rows that one call scans, over all cursors. Such a scan takes about half a second.
     */
    private static final int ROWS_MAX = 1 << 20;

    private final Map<LogView.Cursor, Backlog> counted = new HashMap<>();

    /**
     * The lag of one cursor, over all its shards.
     *
     * @param isComplete false if counting stopped before the last record
     */
    record Lag(LogView.Cursor cursor, Backlog backlog, boolean isComplete, int shards) {
        private boolean isBehind() {
            return backlog.records() > 0 || !isComplete;
        }

        private Lag plus(Lag other) {
            LogView.Cursor theirs = other.cursor;
            return new Lag(
                    new LogView.Cursor(
                            cursor.id().with(Shard.ALL),
                            afterWith(other),
                            cursor.gap() == null ? theirs.gap() : cursor.gap(),
                            cursor.holdsRetention() || theirs.holdsRetention(),
                            new CursorClaim(
                                    0,
                                    0,
                                    0,
                                    cursor.claim().deadLetters()
                                            + theirs.claim().deadLetters())),
                    new Backlog(
                            backlog.records() + other.backlog.records(),
                            LongStream.of(backlog.oldestMillis(), other.backlog.oldestMillis())
                                    .filter(millis -> millis > 0)
                                    .min()
                                    .orElse(0),
                            Math.min(backlog.through(), other.backlog.through())),
                    isComplete && other.isComplete,
                    shards + other.shards);
        }

        /** Returns a position up to which neither has a record left. A shard without records keeps an old position, which does not count. */
        private long afterWith(Lag other) {
            return Stream.of(this, other)
                    .filter(Lag::isBehind)
                    .mapToLong(lag -> lag.cursor.after())
                    .min()
                    .orElse(Math.max(cursor.after(), other.cursor.after()));
        }
    }

    synchronized List<Lag> of(LogView logs, Predicate<CursorId> wanted) {
        List<LogView.Cursor> all = logs.cursors();
        counted.keySet().retainAll(Set.copyOf(all));
        List<LogView.Cursor> chosen =
                all.stream().filter(cursor -> wanted.test(cursor.id())).toList();
        Map<CursorId, Lag> merged = new LinkedHashMap<>();
        for (LogView.Cursor cursor : chosen) {
            merged.merge(
                    cursor.id().with(Shard.ALL),
                    of(logs.reader(cursor.id().logs()), cursor, ROWS_MAX / chosen.size()),
                    Lag::plus);
        }
        return List.copyOf(merged.values());
    }

    private Lag of(LogReader reader, LogView.Cursor cursor, int rowsMax) {
        Backlog known = cursor.id().logs().isPrefix() ? counted.get(cursor) : null;
        Backlog backlog = reader.backlog(known == null ? cursor.after() : known.through(), rowsMax);
        if (known != null) {
            long oldest = known.records() > 0 ? known.oldestMillis() : backlog.oldestMillis();
            backlog = new Backlog(
                    known.records() + backlog.records(), oldest, Math.max(known.through(), backlog.through()));
        }
        counted.put(cursor, backlog);
        return new Lag(cursor, backlog, backlog.through() >= reader.end(), 1);
    }
}
