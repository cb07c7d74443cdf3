package io.cairn.etcd.corruption;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.peer.PeerCalls.PeerRefusalException;
import io.cairn.log.proto.Refusal;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds on to the states that the store publishes, from the moment that it is asked to, so that peers can agree on an
 * entry afterwards and still read its state while clients write. Thread-safe.
 */
final class HeldViews implements AutoCloseable {
    /** Comparisons at a time: a periodic check and some operators. */
    static final int HOLDS_MAX = 8;

    /** The entry that is chosen is among the first, unless this peer lags; it then learns of it before it gets there. */
    static final int VIEWS_MAX = 4096;

    /** A view keeps dead rows on disk, so it is released if the caller does not come back. */
    static final Duration LIFETIME = Duration.ofSeconds(30);

    private final Supplier<View> views;
    private final Clock clock;

    /** Changed under this object's lock. Concurrent so that {@link #published} needs none while it is empty. */
    private final Map<Long, Hold> holds = new ConcurrentHashMap<>();

    private boolean closed;

    HeldViews(Supplier<View> views, Clock clock) {
        this.views = views;
        this.clock = clock;
    }

    /** Returns the index of the first state that is held. */
    synchronized long hold(long id) {
        releaseExpired();
        if (closed || holds.size() >= HOLDS_MAX || holds.containsKey(id)) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "it is stopping, or busy with other comparisons");
        }
        Hold hold = new Hold(clock.nanoTime());
        holds.put(id, hold);
        hold.offer(views.get());
        return hold.lastIndex;
    }

    /** Call on the apply thread for every published position. */
    void published() {
        if (!holds.isEmpty()) {
            offerToAll();
        }
    }

    private synchronized void offerToAll() {
        releaseExpired();
        holds.values().forEach(hold -> hold.offer(views.get()));
        notifyAll();
    }

    /** Keeps only the state of this entry from now on. */
    synchronized void choose(long id, long index) {
        Hold hold = find(id);
        hold.chosen = index;
        hold.releaseExcept(index);
    }

    /** Waits for the chosen state, and ends the hold. The caller closes the view. */
    synchronized View take(long id, Duration timeout) throws InterruptedException {
        Hold hold = find(id);
        try {
            long deadline = clock.nanoTime() + timeout.toNanos();
            while (hold.lastIndex < hold.chosen && clock.nanoTime() - deadline < 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - clock.nanoTime());
            }
            View view = hold.byIndex.remove(hold.chosen);
            if (view == null) {
                String why = hold.lastIndex < hold.chosen ? "it has not reached entry " : "it is past entry ";
                throw new PeerRefusalException(Refusal.Reason.NOT_READY, why + hold.chosen);
            }
            return view;
        } finally {
            release(id);
        }
    }

    private Hold find(long id) {
        Hold hold = holds.get(id);
        if (hold == null) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "it no longer holds the state to compare");
        }
        return hold;
    }

    private void releaseExpired() {
        holds.forEach((id, hold) -> {
            if (clock.nanoTime() - hold.sinceNanos >= LIFETIME.toNanos()) {
                release(id);
            }
        });
    }

    private void release(long id) {
        Hold hold = holds.remove(id);
        if (hold != null) {
            hold.releaseExcept(Hold.NONE);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        holds.keySet().forEach(this::release);
    }

    private static final class Hold {
        static final long NONE = -1;

        final long sinceNanos;
        final Map<Long, View> byIndex = new HashMap<>();
        long chosen = NONE;
        long lastIndex;

        Hold(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }

        void offer(View view) {
            lastIndex = view.position().index();
            boolean wanted = chosen == NONE ? byIndex.size() < VIEWS_MAX : lastIndex == chosen;
            if (!wanted || byIndex.putIfAbsent(lastIndex, view) != null) {
                view.close();
            }
        }

        void releaseExcept(long index) {
            View kept = byIndex.remove(index);
            byIndex.values().forEach(View::close);
            byIndex.clear();
            if (kept != null) {
                byIndex.put(index, kept);
            }
        }
    }
}
