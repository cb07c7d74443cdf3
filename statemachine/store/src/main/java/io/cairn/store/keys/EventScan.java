package io.cairn.store.keys;

import io.cairn.store.engine.Scan;
import io.cairn.store.keys.HistoryCollector.CollectorRow;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history as events. Compacted revisions stay readable until garbage collection starts deleting them, so that
 * up-to-date watchers do not miss a revision that is compacted right after it is written.
 */
public final class EventScan {
    /** Per-event overhead on top of key and value, so that pages of empty events are bounded too. */
    private static final int EVENT_OVERHEAD_BYTES = 64;

    /**
     * The size above which a revision is reported as {@link Events.Large} instead of being returned in a page. This
     * size exceeds the default request size limit. If the caller's byte limit is higher, that limit applies instead. A
     * revision with a single event is always returned in a page.
     */
    private static final long REVISION_BYTES_MAX = 2 << 20;

    private EventScan() {}

    public static Events read(KeyRows rows, long from, long to, Events.Limits limits) {
        long collected = CollectorRow.read(rows).target();
        if (from <= collected && from < rows.compactedRevision()) {
            return new Events.Compacted(rows.compactedRevision());
        }
        long last = Math.min(to, rows.revision());
        if (from > last) {
            return new Events.Page(List.of(), from);
        }
        return page(rows, Math.max(0, from), last, limits);
    }

    private static Events page(KeyRows rows, long from, long last, Events.Limits limits) {
        List<Event> events = new ArrayList<>();
        int revisions = 0;
        long bytes = 0;
        long current = -1;
        int eventsBefore = 0;
        long bytesBefore = 0;
        try (Scan history = rows.scan(Family.HISTORY, RowKeys.history(last + 1, 0, false))) {
            for (boolean more = history.seek(RowKeys.history(from, 0, false)); more; more = history.next()) {
                long main = RowKeys.historyMain(history.key());
                if (main != current) {
                    if (revisions == limits.revisions() || bytes > limits.bytes()) {
                        return new Events.Page(events, main);
                    }
                    revisions++;
                    current = main;
                    eventsBefore = events.size();
                    bytesBefore = bytes;
                } else if (bytes - bytesBefore > Math.max(REVISION_BYTES_MAX, limits.bytes())) {
                    return eventsBefore == 0
                            ? new Events.Large(main)
                            : new Events.Page(List.copyOf(events.subList(0, eventsBefore)), main);
                }
                byte[] value = history.value();
                bytes += value.length + EVENT_OVERHEAD_BYTES;
                events.add(event(history.key(), value));
            }
        }
        return new Events.Page(events, last + 1);
    }

    public static void visit(KeyRows rows, long revision, Consumer<Event> visitor) {
        try (Scan history = rows.scan(Family.HISTORY, RowKeys.history(revision + 1, 0, false))) {
            for (boolean more = history.seek(RowKeys.history(revision, 0, false)); more; more = history.next()) {
                visitor.accept(event(history.key(), history.value()));
            }
        }
    }

    private static Event event(byte[] row, byte[] value) {
        KeyValue kv = KeyValueRow.decode(value);
        return RowKeys.isTombstone(row) ? Event.delete(kv.key(), RowKeys.historyMain(row)) : new Event(kv, false);
    }

    public static @Nullable KeyValue previous(KeyRows rows, Event event) {
        long before = event.revision() - 1;
        if (event.isCreation() || before < CollectorRow.read(rows).target()) {
            return null;
        }
        return rows.get(event.key(), before);
    }
}
