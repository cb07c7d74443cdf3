package io.cairn.server.etcd.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The position of one watch in the history of revisions, and its state. It is unrelated to the cursors of logs. Pump
 * thread only.
 */
final class WatchCursor {
    /** Orders the cursor that is furthest behind first, so that no cursor starves; ties go to the oldest cursor. */
    static final Comparator<WatchCursor> FURTHEST_BEHIND =
            Comparator.<WatchCursor>comparingLong(WatchCursor::next).thenComparingLong(cursor -> cursor.number);

    private static final int SMALL_BATCH = 8;

    /** Where a cursor gets its events from. */
    enum State {
        /** The cursor has caught up with the broadcaster's head, and gets its events from the broadcaster. */
        SYNCED,
        /** The cursor is behind, and waits in the catch-up queue to get events from the event window or the history. */
        UNSYNCED,
        /** Paused until its stream accepts events again. */
        STALLED,
        /** Gets no more events; its id may still be reserved. */
        ENDED
    }

    private final WatchStream stream;
    private final long id;
    private final WatchSpec spec;
    private final long number;
    private List<SharedEvent> batch = new ArrayList<>(1);
    private State state = State.ENDED;
    private long next;
    private boolean inTurn;
    private boolean notified;

    /** @param number creation sequence number among all cursors */
    WatchCursor(WatchStream stream, long id, WatchSpec spec, long number, long next) {
        this.stream = stream;
        this.id = id;
        this.spec = spec;
        this.number = number;
        this.next = next;
    }

    WatchStream stream() {
        return stream;
    }

    long id() {
        return id;
    }

    WatchSpec spec() {
        return spec;
    }

    State state() {
        return state;
    }

    void state(State now) {
        state = now;
    }

    /**
     * Returns the lowest revision that the cursor still needs. The value is not updated while the cursor is synced,
     * because a synced cursor advances with the broadcaster's head.
     */
    long next() {
        return next;
    }

    void next(long revision) {
        next = revision;
    }

    /** Returns the events about to be sent. */
    List<SharedEvent> batch() {
        return batch;
    }

    /** Clears the batch, releasing the memory of a large one. */
    void clearBatch() {
        if (batch.size() > SMALL_BATCH) {
            batch = new ArrayList<>(1);
        } else {
            batch.clear();
        }
    }

    /** Returns whether the cursor receives the page that {@link WatchCatchUp} is currently delivering. */
    boolean inTurn() {
        return inTurn;
    }

    void inTurn(boolean now) {
        inTurn = now;
    }

    /** Returns whether the watch was sent any events since the last call. */
    boolean pollNotified() {
        boolean was = notified;
        notified = false;
        return was;
    }

    void markNotified() {
        notified = true;
    }
}
