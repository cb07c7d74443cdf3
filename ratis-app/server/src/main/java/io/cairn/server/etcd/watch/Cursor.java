package io.cairn.server.etcd.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The position and state of one watch. Pump thread only. */
final class Cursor {
    /** The furthest behind first, so that none starves; then the oldest. */
    static final Comparator<Cursor> FURTHEST_BEHIND =
            Comparator.<Cursor>comparingLong(Cursor::next).thenComparingLong(cursor -> cursor.number);

    private static final int SMALL_BATCH = 8;

    /** Where a cursor gets its events from. */
    enum State {
        /** From the broadcaster; it is caught up to its head. */
        SYNCED,
        /** From the window or the history, in turns. */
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
    Cursor(WatchStream stream, long id, WatchSpec spec, long number, long next) {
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

    /** The lowest revision it still wants. While it is synced, its position is the broadcaster's head. */
    long next() {
        return next;
    }

    void next(long revision) {
        next = revision;
    }

    /** The events about to be sent. */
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

    /** Whether it is in the current catch-up turn. */
    boolean inTurn() {
        return inTurn;
    }

    void inTurn(boolean now) {
        inTurn = now;
    }

    /** Whether it was sent anything since the last call. */
    boolean pollNotified() {
        boolean was = notified;
        notified = false;
        return was;
    }

    void markNotified() {
        notified = true;
    }
}
