package io.cairn.chaos.check;

import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.check.WatchChecker.Recording;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry.WatchClosed;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One watch from its creation to the end of its stream.
 *
 * @param from the first revision requested
 * @param received its responses after the created response, and its stream's progress responses, in order
 * @param closed whether its stream ended before the run did
 */
record WatchHistory(WatchOpened opened, long from, List<WatchReceived> received, boolean closed) {
    /** The watch ID of stream-wide progress responses. */
    private static final long EVERY_WATCH = -1;

    /** Returns the watches that were created. Rejected watches are omitted, because no guarantees apply to them. */
    static List<WatchHistory> all(History history) {
        Map<Long, List<WatchReceived>> streams = new HashMap<>();
        for (WatchReceived received : history.all(WatchReceived.class)) {
            streams.computeIfAbsent(received.stream(), s -> new ArrayList<>()).add(received);
        }
        Set<Long> closed = new HashSet<>();
        history.all(WatchClosed.class).forEach(c -> closed.add(c.stream()));
        List<WatchHistory> histories = new ArrayList<>();
        for (WatchOpened opened : history.all(WatchOpened.class)) {
            List<WatchReceived> received = streams.getOrDefault(opened.stream(), List.of());
            add(opened, received, closed.contains(opened.stream()), histories);
        }
        return histories;
    }

    private static void add(
            WatchOpened opened, List<WatchReceived> received, boolean closed, List<WatchHistory> histories) {
        List<WatchReceived> own = new ArrayList<>();
        long from = 0;
        for (WatchReceived one : received) {
            WatchResponse response = one.response();
            if (response.getWatchId() == opened.watch() && response.getCreated() && !response.getCanceled()) {
                long start = opened.request().getStartRevision();
                from = start > 0 ? start : response.getHeader().getRevision() + 1;
            } else if (response.getWatchId() == opened.watch() || response.getWatchId() == EVERY_WATCH) {
                own.add(one);
            }
        }
        if (from > 0) {
            histories.add(new WatchHistory(opened, from, complete(own, closed), closed));
        }
    }

    /**
     * Removes a partial response at the end. A stream may close between two fragments, in which case the response
     * counts as undelivered.
     */
    private static List<WatchReceived> complete(List<WatchReceived> received, boolean closed) {
        int end = received.size();
        while (closed && end > 0 && received.get(end - 1).response().getFragment()) {
            end--;
        }
        return received.subList(0, end);
    }

    List<WatchResponse> responses() {
        return received.stream().map(WatchReceived::response).toList();
    }

    /** Returns whether the watch covers all keys, unfiltered. */
    boolean coversAllKeys() {
        WatchCreateRequest request = opened.request();
        return request.getFiltersCount() == 0 && new ModelRange(request.getKey(), request.getRangeEnd()).isEverything();
    }

    Recording recording() {
        return new Recording(
                opened.request(),
                from,
                responses(),
                received.stream().map(WatchReceived::at).toList());
    }
}
