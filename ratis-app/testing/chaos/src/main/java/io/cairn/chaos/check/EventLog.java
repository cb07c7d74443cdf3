package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The ground truth: all of a store's events in order, with their previous values. Not thread-safe. */
public final class EventLog {
    private final NavigableMap<Long, List<Event>> revisions = new TreeMap<>();
    private final Map<ByteString, KeyValue> state = new HashMap<>();
    /** Previous values of the keys that the latest revision changed, or null for a key that did not exist. */
    private final Map<ByteString, KeyValue> before = new HashMap<>();

    private long last;

    /** Creates the event log of a store that began empty. */
    public EventLog() {
        this(List.of());
    }

    EventLog(List<KeyValue> firstState) {
        firstState.forEach(kv -> state.put(kv.getKey(), kv));
    }

    /**
     * Appends an event, replacing its reported previous value with the actual one. Events of the same revision must be
     * added consecutively.
     *
     * @throws IllegalArgumentException if its revision is lower than the previous event's
     */
    public void add(Event event) {
        long revision = event.getKv().getModRevision();
        if (revision < last) {
            throw new IllegalArgumentException("revision " + revision + " after " + last);
        }
        if (revision > last) {
            before.clear();
            last = revision;
        }
        ByteString key = event.getKv().getKey();
        if (!before.containsKey(key)) {
            before.put(key, state.get(key));
        }
        Event.Builder complete = event.toBuilder().clearPrevKv();
        KeyValue previous = before.get(key);
        if (previous != null && !isCreation(event)) {
            complete.setPrevKv(previous);
        }
        revisions.computeIfAbsent(revision, first -> new ArrayList<>()).add(complete.build());
        if (event.getType() == EventType.DELETE) {
            state.remove(key);
        } else {
            state.put(key, event.getKv());
        }
    }

    private static boolean isCreation(Event event) {
        return event.getType() == EventType.PUT
                && event.getKv().getCreateRevision() == event.getKv().getModRevision();
    }

    /** Returns the revision's events in order, or empty if there are none. */
    public List<Event> at(long revision) {
        return revisions.getOrDefault(revision, List.of());
    }

    /** Returns the revisions in the inclusive range that have events. */
    public List<Long> between(long from, long to) {
        return from > to
                ? List.of()
                : List.copyOf(revisions.subMap(from, true, to, true).keySet());
    }

    /** Returns the newest revision, or 0 if there is none. */
    public long last() {
        return last;
    }

    /** The state after all events. */
    public Map<ByteString, KeyValue> state() {
        return Map.copyOf(state);
    }
}
