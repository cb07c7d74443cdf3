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
 * Counts the records that cursors have not passed. For a prefix that takes a scan, which continues where the last one
 * ended as long as the cursor stands still. So an idle cursor costs little, however busy other logs are. Thread-safe.
 */
public final class CursorLags {
    /** The index rows that one call scans for all cursors together, which takes about half a second. */
    private static final int ROWS_MAX = 1 << 20;

    private final Map<LogView.Cursor, Backlog> counted = new HashMap<>();

    /** @param isComplete false if the count has stopped short of the end */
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
