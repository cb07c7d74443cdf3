package io.cairn.server.etcd.watch;

import io.cairn.common.Bytes;
import io.cairn.consensus.MemoryPlan;
import io.cairn.server.budget.TenantShares;
import io.cairn.server.etcd.watch.WatchCursor.State;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All watches of a peer, and which of them are behind. Pump thread only, except for the counts. */
@SuppressWarnings("NonAtomicVolatileUpdate") // Only the pump thread writes the counts.
final class WatchCursors {
    private final CursorIndex index = new CursorIndex();
    private final TreeSet<WatchCursor> unsynced = new TreeSet<>(WatchCursor.FURTHEST_BEHIND);

    /** The cursors of the catch-up queue, in the order in which they were last queued. */
    private final Set<WatchCursor> waiting = new LinkedHashSet<>();

    private final Set<WatchStream> streams = new LinkedHashSet<>();
    private final TenantShares count;
    private final TenantShares keyBytes;
    private long cursorsCreated;

    private volatile int active;
    private volatile int synced;
    private volatile int open;

    WatchCursors(MemoryPlan memory) {
        this.count = new TenantShares(memory.watches());
        this.keyBytes = new TenantShares(memory.watchKeyBytes());
    }

    /** Returns the number of active watches. Thread-safe. */
    int active() {
        return active;
    }

    /** Returns the number of lagging watches. Thread-safe. */
    int slow() {
        return Math.max(0, active - synced);
    }

    /** Returns the number of open streams. Thread-safe. */
    int streams() {
        return open;
    }

    boolean hasSpaceFor(WatchStream stream, WatchSpec spec) {
        return count.allows(stream.tenant(), 1) && keyBytes.allows(stream.tenant(), spec.keyBytes());
    }

    void open(WatchStream stream) {
        streams.add(stream);
        open = streams.size();
    }

    /** Adds a watch, which stays inactive until it is given a state. */
    WatchCursor add(WatchStream stream, long id, WatchSpec spec, long next) {
        WatchCursor cursor = new WatchCursor(stream, id, spec, cursorsCreated++, next);
        stream.cursors().put(id, cursor);
        count.charge(stream.tenant(), 1);
        keyBytes.charge(stream.tenant(), spec.keyBytes());
        return cursor;
    }

    /** Marks the cursor as caught up with the broadcaster. */
    void markSynced(WatchCursor cursor) {
        enter(cursor, State.SYNCED);
        synced++;
    }

    /** Marks the cursor as missing events from {@link WatchCursor#next} on. */
    void markUnsynced(WatchCursor cursor) {
        enter(cursor, State.UNSYNCED);
        unsynced.add(cursor);
        waiting.add(cursor);
    }

    /** Marks the cursor as behind and blocked on its stream. */
    void stall(WatchCursor cursor) {
        enter(cursor, State.STALLED);
        cursor.stream().stall(cursor);
    }

    private void enter(WatchCursor cursor, State state) {
        if (cursor.state() == State.ENDED) {
            index.add(cursor);
            active++;
        }
        leave(cursor);
        cursor.state(state);
    }

    private void leave(WatchCursor cursor) {
        if (cursor.state() == State.SYNCED) {
            synced--;
        } else if (cursor.state() == State.UNSYNCED) {
            dequeue(cursor);
        }
    }

    /** Ends the cursor, but keeps its id reserved. */
    void end(WatchCursor cursor) {
        if (cursor.state() != State.ENDED) {
            leave(cursor);
            cursor.state(State.ENDED);
            cursor.clearBatch();
            index.remove(cursor);
            active--;
        }
    }

    void remove(WatchCursor cursor) {
        end(cursor);
        count.release(cursor.stream().tenant(), 1);
        keyBytes.release(cursor.stream().tenant(), cursor.spec().keyBytes());
        cursor.stream().cursors().remove(cursor.id());
    }

    void removeAll(WatchStream stream) {
        List.copyOf(stream.cursors().values()).forEach(this::remove);
        streams.remove(stream);
        open = streams.size();
    }

    /** Resumes the stalled cursors of a stream that accepts events again. */
    void resume(WatchStream stream) {
        for (WatchCursor cursor : stream.takeStalled()) {
            if (cursor.state() == State.STALLED) {
                markUnsynced(cursor);
            }
        }
    }

    @Nullable
    WatchCursor furthestBehind() {
        return unsynced.isEmpty() ? null : unsynced.first();
    }

    @Nullable
    WatchCursor longestWaiting() {
        return waiting.isEmpty() ? null : waiting.iterator().next();
    }

    /**
     * Returns the first cursor in the catch-up queue that does not sort before the given cursor, or null if there is
     * none. The queue is sorted with the cursor that is furthest behind first.
     */
    @Nullable
    WatchCursor from(WatchCursor first) {
        return unsynced.ceiling(first);
    }

    /** Removes a cursor from the catch-up queue until it is given a new state. */
    void dequeue(WatchCursor cursor) {
        waiting.remove(cursor);
        unsynced.remove(cursor);
    }

    /** Visits every cursor whose range contains the key; no cursor may change its state meanwhile. */
    void forEachContaining(Bytes key, Consumer<WatchCursor> found) {
        index.forEachContaining(key, found);
    }

    /** Returns a copy, so that cursors may end during iteration. */
    List<WatchCursor> synced() {
        List<WatchCursor> all = new ArrayList<>(synced);
        for (WatchStream stream : streams) {
            for (WatchCursor cursor : stream.cursors().values()) {
                if (cursor.state() == State.SYNCED) {
                    all.add(cursor);
                }
            }
        }
        return all;
    }

    List<WatchStream> allStreams() {
        return List.copyOf(streams);
    }

    /**
     * Finds the cursors watching a key. Cursors on the same range share an entry, and most watch a single key. An event
     * therefore costs a hash lookup and a tree descent plus its matches, however many cursors there are.
     */
    static final class CursorIndex {
        private final Map<Bytes, Set<WatchCursor>> keys = new HashMap<>();
        private final Map<KeyRange, Set<WatchCursor>> ranges = new HashMap<>();
        private final IntervalTree<Set<WatchCursor>> tree = new IntervalTree<>();

        void add(WatchCursor cursor) {
            KeyRange range = cursor.spec().range();
            if (range.isSingle()) {
                keys.computeIfAbsent(range.start(), first -> new LinkedHashSet<>())
                        .add(cursor);
                return;
            }
            Set<WatchCursor> same = ranges.get(range);
            if (same == null) {
                same = new LinkedHashSet<>();
                ranges.put(range, same);
                tree.add(range, same);
            }
            same.add(cursor);
        }

        void remove(WatchCursor cursor) {
            KeyRange range = cursor.spec().range();
            Map<?, Set<WatchCursor>> where = range.isSingle() ? keys : ranges;
            Object place = range.isSingle() ? range.start() : range;
            Set<WatchCursor> same = where.get(place);
            if (same == null || !same.remove(cursor) || !same.isEmpty()) {
                return;
            }
            where.remove(place);
            if (!range.isSingle()) {
                tree.remove(range);
            }
        }

        /** Cursors must be neither added nor removed meanwhile. */
        void forEachContaining(Bytes key, Consumer<WatchCursor> found) {
            Set<WatchCursor> single = keys.get(key);
            if (single != null) {
                single.forEach(found);
            }
            tree.forEachContaining(key, cursors -> cursors.forEach(found));
        }
    }
}
