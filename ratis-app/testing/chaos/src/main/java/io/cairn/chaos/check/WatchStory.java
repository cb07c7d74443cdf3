package io.cairn.chaos.check;

import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.check.WatchChecker.Recording;
import io.cairn.chaos.history.Fact.WatchClosed;
import io.cairn.chaos.history.Fact.WatchOpened;
import io.cairn.chaos.history.Fact.WatchTold;
import io.cairn.chaos.history.History;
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
 * @param told its responses after the created response, and its stream's progress responses, in order
 * @param closed whether its stream ended before the run did
 */
record WatchStory(WatchOpened opened, long from, List<WatchTold> told, boolean closed) {
    /** The watch ID of stream-wide progress responses. */
    private static final long EVERY_WATCH = -1;

    /** The watches that were created; a rejected watch carries no guarantees. */
    static List<WatchStory> all(History history) {
        Map<Long, List<WatchTold>> streams = new HashMap<>();
        for (WatchTold told : history.all(WatchTold.class)) {
            streams.computeIfAbsent(told.stream(), s -> new ArrayList<>()).add(told);
        }
        Set<Long> closed = new HashSet<>();
        history.all(WatchClosed.class).forEach(c -> closed.add(c.stream()));
        List<WatchStory> stories = new ArrayList<>();
        for (WatchOpened opened : history.all(WatchOpened.class)) {
            List<WatchTold> told = streams.getOrDefault(opened.stream(), List.of());
            add(opened, told, closed.contains(opened.stream()), stories);
        }
        return stories;
    }

    private static void add(WatchOpened opened, List<WatchTold> told, boolean closed, List<WatchStory> stories) {
        List<WatchTold> own = new ArrayList<>();
        long from = 0;
        for (WatchTold one : told) {
            WatchResponse response = one.response();
            if (response.getWatchId() == opened.watch() && response.getCreated() && !response.getCanceled()) {
                long start = opened.request().getStartRevision();
                from = start > 0 ? start : response.getHeader().getRevision() + 1;
            } else if (response.getWatchId() == opened.watch() || response.getWatchId() == EVERY_WATCH) {
                own.add(one);
            }
        }
        if (from > 0) {
            stories.add(new WatchStory(opened, from, complete(own, closed), closed));
        }
    }

    /** A stream may end between two fragments; the partial response counts as undelivered. */
    private static List<WatchTold> complete(List<WatchTold> told, boolean closed) {
        int end = told.size();
        while (closed && end > 0 && told.get(end - 1).response().getFragment()) {
            end--;
        }
        return told.subList(0, end);
    }

    List<WatchResponse> responses() {
        return told.stream().map(WatchTold::response).toList();
    }

    /** Whether the watch covers all keys, unfiltered. */
    boolean isOfEverything() {
        WatchCreateRequest request = opened.request();
        return request.getFiltersCount() == 0 && new ModelRange(request.getKey(), request.getRangeEnd()).isEverything();
    }

    Recording recording() {
        return new Recording(
                opened.request(),
                from,
                responses(),
                told.stream().map(WatchTold::at).toList());
    }
}
