package io.cairn.server.etcd.watch;

import io.cairn.server.etcd.watch.WatchListener.Rejection;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one client's stream. Public methods may be called by any thread, do not block, and respond through the
 * {@link WatchListener}, in order. The caller must limit the number of pending requests.
 */
public final class WatchStream {
    private final WatchPump pump;
    private final long number;
    private final @Nullable Principal user;
    private final WatchListener listener;
    private final Map<Long, WatchCursor> cursors = new HashMap<>();
    private final AtomicBoolean readySignalled = new AtomicBoolean();
    private List<WatchCursor> stalled = new ArrayList<>();
    private Tenant tenant = Tenant.ADMIN;
    private long nextId;
    private long progressDue;
    private boolean closed;

    /**
     * @param number creation sequence number among all streams
     * @param user the stream's owner; null if anonymous
     */
    WatchStream(WatchPump pump, long number, @Nullable Principal user, WatchListener listener) {
        this.pump = pump;
        this.number = number;
        this.user = user;
        this.listener = listener;
    }

    /** Creates a watch. */
    public void create(WatchSpec spec, Runnable done) {
        pump.submit(this, dispatcher -> dispatcher.create(this, spec), done);
    }

    /** Rejects a request to create a watch. */
    public void reject(Rejection why, Runnable done) {
        pump.submit(this, dispatcher -> dispatcher.reject(this, why), done);
    }

    /** Cancels a watch; an unknown id is ignored. */
    public void cancel(long id, Runnable done) {
        pump.submit(this, dispatcher -> dispatcher.cancel(this, id), done);
    }

    /** Requests a progress notification, which is sent only if all the stream's watches are caught up. */
    public void progress(Runnable done) {
        pump.submit(this, dispatcher -> dispatcher.requestProgress(this), done);
    }

    /** Signals that the listener accepts events again. */
    public void ready(Runnable done) {
        if (readySignalled.compareAndSet(false, true)) {
            pump.submit(
                    this,
                    dispatcher -> {
                        readySignalled.set(false);
                        dispatcher.resume(this);
                    },
                    done);
        }
    }

    /** Cancels all watches of the stream. Nothing is sent to the listener once {@code done} runs. */
    public void close(Runnable done) {
        pump.submit(this, dispatcher -> dispatcher.close(this), done);
    }

    long number() {
        return number;
    }

    @Nullable
    Principal user() {
        return user;
    }

    /** Returns the tenant whose share the watches count against. It changes only while the stream has no watches. */
    Tenant tenant() {
        return tenant;
    }

    void tenant(Tenant next) {
        tenant = next;
    }

    WatchListener listener() {
        return listener;
    }

    Map<Long, WatchCursor> cursors() {
        return cursors;
    }

    /** Returns the requested id, or null if it is taken. For 0, returns the lowest free id not assigned before. */
    @Nullable
    Long assignId(long requested) {
        if (requested != 0) {
            return cursors.containsKey(requested) ? null : requested;
        }
        while (cursors.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    void stall(WatchCursor cursor) {
        stalled.add(cursor);
    }

    List<WatchCursor> takeStalled() {
        List<WatchCursor> taken = stalled;
        stalled = new ArrayList<>();
        return taken;
    }

    /** Returns the time at which the next progress notification is due, in nanoseconds of the {@link ProgressTimer}. */
    long progressDue() {
        return progressDue;
    }

    void progressDue(long nanos) {
        progressDue = nanos;
    }

    boolean isClosed() {
        return closed;
    }

    void markClosed() {
        closed = true;
    }
}
