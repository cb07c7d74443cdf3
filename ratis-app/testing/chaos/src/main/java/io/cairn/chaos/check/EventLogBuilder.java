package io.cairn.chaos.check;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Rebuilds the event log from the all-keys watches. The watch check reports any differences between them. */
final class EventLogBuilder {
    private EventLogBuilder() {}

    static EventLog of(List<KeyValue> firstState, List<WatchHistory> histories) {
        NavigableMap<Long, List<Event>> fullest = new TreeMap<>();
        for (WatchHistory recorded : histories) {
            if (recorded.coversAllKeys()) {
                revisions(recorded)
                        .forEach((revision, events) -> fullest.merge(
                                revision, events, (one, other) -> one.size() >= other.size() ? one : other));
            }
        }
        EventLog log = new EventLog(firstState);
        fullest.values().forEach(events -> events.forEach(log::add));
        return log;
    }

    /** The events that a watch received, by revision. */
    static Map<Long, List<Event>> revisions(WatchHistory recorded) {
        List<WatchResponse> joined = new ArrayList<>();
        WatchChecker.join(recorded.responses(), joined);
        Map<Long, List<Event>> received = new HashMap<>();
        for (WatchResponse response : joined) {
            Map<Long, List<Event>> here = new HashMap<>();
            for (Event event : response.getEventsList()) {
                here.computeIfAbsent(event.getKv().getModRevision(), r -> new ArrayList<>())
                        .add(event);
            }
            here.forEach(received::putIfAbsent);
        }
        return received;
    }
}
