package io.cairn.server.etcd.watch;

import io.cairn.server.etcd.watch.EventWindow.RevisionEvents;
import io.cairn.server.etcd.watch.WatchCursor.State;
import io.cairn.store.View;
import io.cairn.store.model.Events;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Delivers new events to caught-up cursors. The broadcaster reads the events page by page from the history of a
 * published view, like any other reader. Watches therefore see the same data as reads, and an installed snapshot needs
 * no special handling. If a cursor's stream is not ready for an event, the cursor falls behind at that event, and the
 * broadcaster continues with the other cursors.
 */
final class EventBroadcaster {
    private final WatchCursors cursors;
    private final Delivery delivery;
    private final EventWindow window;
    private final List<WatchCursor> touched = new ArrayList<>();
    private long collectedBytes;
    private volatile long head;

    EventBroadcaster(WatchCursors cursors, Delivery delivery, long windowBytes) {
        this.cursors = cursors;
        this.delivery = delivery;
        this.window = new EventWindow(windowBytes);
    }

    /** Returns the head, which is the revision up to which all events have been dispatched. Thread-safe. */
    long head() {
        return head;
    }

    EventWindow window() {
        return window;
    }

    /** Moves the head to this revision, and restarts the event window after it. */
    void start(long revision) {
        head = revision;
        window.reset(revision + 1);
    }

    /** Delivers one page of new events; returns whether there is more. */
    boolean advance(View view) {
        if (cursors.active() == 0 || head >= view.revision()) {
            return false;
        }
        Events events = view.events(head + 1, view.revision(), WatchLimits.PAGE);
        if (events instanceof Events.Compacted compacted) {
            skipTo(compacted.revision());
            return true;
        }
        if (events instanceof Events.Large large) {
            deliverLarge(view, large.revision());
            return true;
        }
        Events.Page page = (Events.Page) events;
        List<RevisionEvents> revisions = RevisionEvents.of(page.events());
        for (RevisionEvents revision : revisions) {
            match(revision);
            if (collectedBytes >= WatchLimits.COLLECTED_BYTES_GOAL) {
                flush(view);
            }
        }
        flush(view);
        window.add(revisions, page.next());
        head = page.next() - 1;
        return head < view.revision();
    }

    /** Delivers a large revision. The event window cannot hold the revision, so the window restarts after it. */
    private void deliverLarge(View view, long revision) {
        List<WatchCursor> notReady = new ArrayList<>();
        Set<WatchCursor> deferred = delivery.large(view, revision, revision, 0, cursor -> {
            boolean wants = cursor.state() == State.SYNCED && cursor.next() <= revision;
            if (wants && !cursor.stream().listener().ready()) {
                notReady.add(cursor);
                return false;
            }
            return wants;
        });
        for (WatchCursor cursor : notReady) {
            if (cursor.state() == State.SYNCED) {
                cursor.next(revision);
                cursors.stall(cursor);
            }
        }
        for (WatchCursor cursor : deferred) {
            if (cursor.state() == State.SYNCED) {
                cursor.next(revision);
                cursors.markUnsynced(cursor);
            }
        }
        start(revision);
    }

    /**
     * Skips to the compacted revision when the history, for example of an installed snapshot, starts after the
     * broadcaster's head. Watches that need the skipped revisions are cancelled as compacted.
     */
    private void skipTo(long compacted) {
        for (WatchCursor cursor : cursors.synced()) {
            if (cursor.next() < compacted) {
                delivery.compacted(cursor, compacted);
            }
        }
        start(compacted - 1);
    }

    /**
     * Sends each watch all of its collected events in one response, even if they span several revisions. The cost of
     * sending depends on the number of responses rather than the number of events.
     */
    private void flush(View view) {
        for (WatchCursor cursor : touched) {
            if (cursor.state() != State.SYNCED) {
                continue;
            }
            List<SharedEvent> batch = cursor.batch();
            if (cursor.stream().listener().ready()) {
                OptionalLong rest = delivery.batch(
                        cursor, view, batch.get(batch.size() - 1).event().revision(), 0);
                if (rest.isPresent() && cursor.state() == State.SYNCED) {
                    cursor.next(rest.getAsLong());
                    cursors.markUnsynced(cursor);
                }
            } else {
                cursor.next(batch.get(0).event().revision());
                cursor.clearBatch();
                cursors.stall(cursor);
            }
        }
        touched.clear();
        collectedBytes = 0;
    }

    private void match(RevisionEvents revision) {
        for (SharedEvent event : revision.events()) {
            cursors.forEachContaining(event.event().key(), cursor -> collect(cursor, revision.revision(), event));
        }
    }

    private void collect(WatchCursor cursor, long revision, SharedEvent event) {
        boolean wants = cursor.state() == State.SYNCED
                && cursor.next() <= revision
                && cursor.spec().matches(event.event());
        if (wants) {
            if (cursor.batch().isEmpty()) {
                touched.add(cursor);
            }
            cursor.batch().add(event);
            collectedBytes += event.bytes();
        }
    }
}
