package io.cairn.server.logs;

import java.util.ArrayDeque;
import java.util.Queue;

/** Limits the pages that a subscriber has been sent and has not acknowledged. Not thread-safe. */
final class PageWindow {
    /** Bounds the state that a peer keeps for one subscriber. */
    static final int PAGES_MAX = 16;

    private final int pages;

    /** The weight of each unacknowledged page, oldest first. A page with one large record weighs several pages. */
    private final Queue<Long> weights = new ArrayDeque<>(1);

    private long weight;

    /** @param requested the unsigned number of pages that the subscriber has asked for */
    PageWindow(int requested) {
        this.pages = (int) Math.max(1, Math.min(PAGES_MAX, Integer.toUnsignedLong(requested)));
    }

    void sent(long bytes) {
        long added = Math.max(1, bytes / RecordPage.BYTES_MAX);
        weights.add(added);
        weight += added;
    }

    void acknowledge() {
        if (!weights.isEmpty()) {
            weight -= weights.remove();
        }
    }

    boolean isFull() {
        return weight >= pages;
    }
}
