package io.cairn.server.etcd.watch;

import io.cairn.store.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the previous values of events for watches that request them. Only the last few values stay in memory, because
 * even a small page of delete events can have very large previous values. Use only on the {@link WatchPump} thread.
 */
final class PreviousValues {
    /**
     * The size above which the loaded values are dropped. It is large enough that the watches that receive the same
     * page of events can share the previous values of that page.
     */
    private static final long BYTES_MAX = 2 * WatchLimits.PAGE_BYTES;

    private final List<SharedEvent> loaded = new ArrayList<>();
    private long bytes;

    /**
     * Loads the event's previous value, unless it is already loaded.
     *
     * @param after a revision threshold. Events at or below it are delivered without their previous value.
     */
    void load(SharedEvent shared, View view, long after) {
        if (!shared.lacksPrevious()) {
            return;
        }
        if (bytes > BYTES_MAX) {
            loaded.forEach(SharedEvent::forgetPrevious);
            loaded.clear();
            bytes = 0;
        }
        shared.previous(shared.event().revision() > after ? view.previous(shared.event()) : null);
        loaded.add(shared);
        bytes += WatchLimits.EVENT_BYTES + shared.bytes() + shared.previousBytes();
    }
}
