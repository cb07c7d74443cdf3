package io.cairn.server.etcd.watch;

import io.cairn.store.model.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A gapless buffer of the newest events; serves slightly lagging watches without reading the history. */
final class EventWindow {
    private final long bytesMax;
    private final NavigableMap<Long, RevisionEvents> revisions = new TreeMap<>();
    private long from;
    private long next;
    private long bytes;

    /**
     * @param bytesMax the maximum size of the unencoded events. Events also cache their encodings, with and without the
     *     previous value, and each encoding takes about as much memory again
     */
    EventWindow(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Empties the window and restarts it at this revision. */
    void reset(long revision) {
        revisions.clear();
        bytes = 0;
        from = revision;
        next = revision;
    }

    /** Appends all events from the end of the window up to, but excluding, {@code pageNext}. */
    void add(List<RevisionEvents> page, long pageNext) {
        for (RevisionEvents revision : page) {
            revisions.put(revision.revision(), revision);
            bytes += revision.bytes();
        }
        next = pageNext;
        while (bytes > bytesMax) {
            RevisionEvents oldest = revisions.pollFirstEntry().getValue();
            bytes -= oldest.bytes();
            from = oldest.revision() + 1;
        }
    }

    /** Returns whether the window has all events from this revision on, up to its end. */
    boolean covers(long revision) {
        return revision >= from && revision < next;
    }

    /** Returns the events starting at a covered revision, up to the given limits. */
    EventPage page(long start, int revisionsMax, long pageBytesMax) {
        List<RevisionEvents> page = new ArrayList<>();
        long size = 0;
        for (RevisionEvents revision : revisions.tailMap(start, true).values()) {
            if (page.size() == revisionsMax || size > pageBytesMax) {
                return new EventPage(start, page, revision.revision());
            }
            page.add(revision);
            size += revision.bytes();
        }
        return new EventPage(start, page, next);
    }

    /** All events of the revisions from {@code from} up to, not including, {@code next}. */
    record EventPage(long from, List<RevisionEvents> revisions, long next) {
        boolean covers(long revision) {
            return from <= revision && revision < next;
        }
    }

    /** All events of one revision. */
    record RevisionEvents(long revision, List<SharedEvent> events) {
        /** Approximate heap size of an event, excluding its key and value. */
        private static final int OVERHEAD_BYTES = 160;

        static List<RevisionEvents> of(List<Event> events) {
            List<RevisionEvents> revisions = new ArrayList<>();
            long current = -1;
            for (Event event : events) {
                if (event.revision() != current) {
                    current = event.revision();
                    revisions.add(new RevisionEvents(current, new ArrayList<>()));
                }
                revisions.get(revisions.size() - 1).events().add(new SharedEvent(event));
            }
            return revisions;
        }

        long bytes() {
            long bytes = 0;
            for (SharedEvent event : events) {
                bytes += event.bytes() + OVERHEAD_BYTES;
            }
            return bytes;
        }
    }
}
