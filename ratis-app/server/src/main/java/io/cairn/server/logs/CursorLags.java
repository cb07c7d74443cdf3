package io.cairn.server.logs;

import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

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
     * The lag of one cursor.
     *
     * @param isComplete false if counting stopped before the last record
     */
    record Lag(LogView.Cursor cursor, Backlog backlog, boolean isComplete) {}

    synchronized List<Lag> of(LogView logs, Predicate<CursorId> wanted) {
        List<LogView.Cursor> all = logs.cursors();
        counted.keySet().retainAll(Set.copyOf(all));
        List<LogView.Cursor> chosen =
                all.stream().filter(cursor -> wanted.test(cursor.id())).toList();
        return chosen.stream()
                .map(cursor -> of(logs.reader(cursor.id().logs()), cursor, ROWS_MAX / chosen.size()))
                .toList();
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
        return new Lag(cursor, backlog, backlog.through() >= reader.end());
    }
}
