package io.cairn.server.etcd.watch;

import io.cairn.server.etcd.watch.EventWindow.EventPage;
import io.cairn.server.etcd.watch.EventWindow.RevisionEvents;
import io.cairn.server.etcd.watch.WatchCursor.State;
import io.cairn.store.View;
import io.cairn.store.model.Events;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Catches lagging cursors up to the broadcaster's head. The work is divided into short steps, called turns. Each turn
 * picks a cursor, reads one page of events from its position, and also delivers that page to the other lagging cursors
 * whose position is within the page. Many watches that resume from the same revision therefore share one pass over the
 * history, and a long backlog delays other watches by at most one page.
 *
 * <p>The turns alternate between the cursor that is furthest behind and the cursor that has waited longest. A client
 * that keeps watching from the oldest revision therefore cannot starve other clients.
 */
final class WatchCatchUp {
    private final WatchCursors cursors;
    private final Delivery delivery;
    private final EventBroadcaster broadcaster;
    private final List<WatchCursor> turn = new ArrayList<>();
    /** The last page read: the next turn often needs it again. */
    private EventPage last = new EventPage(0, List.of(), 0);

    private boolean byArrival;

    WatchCatchUp(WatchCursors cursors, Delivery delivery, EventBroadcaster broadcaster) {
        this.cursors = cursors;
        this.delivery = delivery;
        this.broadcaster = broadcaster;
    }

    /** Runs one catch-up turn; returns whether another turn could make further progress. */
    boolean turn(View view) {
        byArrival = !byArrival;
        WatchCursor first = nextReady(byArrival ? cursors::longestWaiting : cursors::furthestBehind);
        if (first == null) {
            last = new EventPage(0, List.of(), 0);
            return false;
        }
        EventPage page = cached(first.next());
        Events events = page != null ? null : read(view, first.next());
        if (events instanceof Events.Large large) {
            page = new EventPage(first.next(), List.of(), large.revision() + 1);
        } else if (events instanceof Events.Page read) {
            last = new EventPage(first.next(), RevisionEvents.of(read.events()), read.next());
            page = last;
        } else if (page == null) {
            delivery.compacted(first, view.compactedRevision());
            return true;
        }
        gather(first, page);
        page.revisions().forEach(this::fill);
        Set<WatchCursor> deferred = events instanceof Events.Large large
                ? delivery.large(view, large.revision(), view.revision(), view.compactedRevision(), WatchCursor::inTurn)
                : Set.of();
        for (WatchCursor cursor : turn) {
            cursor.inTurn(false);
            if (deferred.contains(cursor) && cursor.state() != State.ENDED) {
                cursors.markUnsynced(cursor);
            } else {
                finish(cursor, page, view);
            }
        }
        turn.clear();
        return true;
    }

    private @Nullable WatchCursor nextReady(Supplier<@Nullable WatchCursor> queue) {
        for (WatchCursor first = queue.get(); first != null; first = queue.get()) {
            if (first.stream().listener().ready()) {
                return first;
            }
            cursors.stall(first);
        }
        return null;
    }

    private @Nullable EventPage cached(long from) {
        if (broadcaster.window().covers(from)) {
            return broadcaster.window().page(from, WatchLimits.PAGE_REVISIONS, WatchLimits.PAGE_BYTES);
        }
        return last.covers(from) ? last : null;
    }

    private Events read(View view, long from) {
        return from < view.compactedRevision()
                ? new Events.Compacted(view.compactedRevision())
                : view.events(from, broadcaster.head(), WatchLimits.PAGE);
    }

    /**
     * Moves cursors from the catch-up queue into this turn. It starts at the position of {@code first}, and takes the
     * cursors whose next revision is within the page.
     */
    private void gather(WatchCursor first, EventPage page) {
        while (turn.size() < WatchLimits.CURSORS_PER_TURN) {
            WatchCursor cursor = nextReady(() -> cursors.from(first));
            if (cursor == null || cursor.next() >= page.next()) {
                return;
            }
            cursor.inTurn(true);
            turn.add(cursor);
            cursors.dequeue(cursor);
        }
    }

    private void fill(RevisionEvents revision) {
        for (SharedEvent event : revision.events()) {
            cursors.forEachContaining(event.event().key(), cursor -> {
                boolean wants = cursor.inTurn()
                        && cursor.next() <= revision.revision()
                        && cursor.spec().matches(event.event());
                if (wants) {
                    cursor.batch().add(event);
                }
            });
        }
    }

    private void finish(WatchCursor cursor, EventPage page, View view) {
        if (cursor.state() == State.ENDED) {
            return;
        }
        long next = page.next();
        if (!cursor.batch().isEmpty()) {
            if (!cursor.stream().listener().ready()) {
                // Other cursors filled the stream first; this one retries the page when the stream is writable.
                cursor.clearBatch();
                cursors.stall(cursor);
                return;
            }
            next = delivery.batch(cursor, view, view.revision(), view.compactedRevision())
                    .orElse(next);
        }
        if (cursor.state() == State.ENDED) {
            return;
        }
        cursor.next(next);
        if (cursor.next() > broadcaster.head()) {
            cursors.markSynced(cursor);
        } else {
            cursors.markUnsynced(cursor);
        }
    }
}
