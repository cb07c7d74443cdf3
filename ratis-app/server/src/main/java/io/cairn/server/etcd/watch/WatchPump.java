package io.cairn.server.etcd.watch;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Wakeup;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.MemoryPlan;
import io.cairn.store.Store.PublishListener;
import io.cairn.store.View;
import io.cairn.store.model.Principal;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread that serves all watches of a peer. It never waits for a client: a client that does not read falls behind,
 * and is served again, from the event window or the history, when its stream is writable.
 */
public final class WatchPump implements PublishListener, AutoCloseable {
    private static final long CLOSE_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(5);

    /** A stream's request, with a callback to run once it has been handled. */
    private record Request(WatchStream stream, Consumer<WatchDispatcher> work, Runnable done) {}

    private final WatchDispatcher dispatcher;
    private final FailStop failStop;
    /**
     * The requests that wait for the pump thread. The queue holds at most a few requests for each stream, because a
     * stream's caller sends the next request only when the previous request is done.
     */
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final AtomicLong streams = new AtomicLong();
    private final Wakeup wakeup = new Wakeup();

    /** The pump thread. It is started when the first stream opens, so a peer without watches does not run it. */
    private final Thread thread;

    private volatile boolean closed;

    /**
     * @param views a supplier of views of the newest published state; the pump closes them
     * @param progressEvery the interval of progress notifications for idle watches that request them
     */
    public WatchPump(Supplier<View> views, Duration progressEvery, MemoryPlan memory, FailStop failStop) {
        this.dispatcher = new WatchDispatcher(views, new ProgressTimer(progressEvery, Clock.SYSTEM), memory);
        this.failStop = failStop;
        this.thread = DaemonThreads.of("watch-pump", this::run);
    }

    /**
     * Opens a stream that has no watches yet. Thread-safe.
     *
     * @param user the stream's owner; null if anonymous
     */
    public WatchStream open(WatchListener listener, @Nullable Principal user) {
        WatchStream stream = new WatchStream(this, streams.incrementAndGet(), user, listener);
        startThread();
        submit(stream, opened -> opened.open(stream), () -> {});
        return stream;
    }

    private synchronized void startThread() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    /**
     * Returns the revision up to which all caught-up watches have received their events, or {@link Long#MAX_VALUE} if
     * there are no watches. Thread-safe.
     */
    public long deliveredRevision() {
        return dispatcher.cursors().active() == 0
                ? Long.MAX_VALUE
                : dispatcher.broadcaster().head();
    }

    /** Returns the current number of watches. Thread-safe, like the other counts. */
    public int watches() {
        return dispatcher.cursors().active();
    }

    /** Returns the number of lagging watches. */
    public int slowWatches() {
        return dispatcher.cursors().slow();
    }

    public int streams() {
        return dispatcher.cursors().streams();
    }

    /** Returns the number of events delivered to watches since startup. */
    public long events() {
        return dispatcher.delivery().events();
    }

    @Override
    public void published(long revision, long compactedRevision) {
        if (dispatcher.cursors().active() > 0) {
            wakeup.wake();
        }
    }

    void submit(WatchStream stream, Consumer<WatchDispatcher> work, Runnable done) {
        if (closed) {
            stream.listener().stopped();
        } else {
            requests.add(new Request(stream, work, done));
            wakeup.wake();
        }
    }

    private void run() {
        try {
            while (!closed) {
                boolean more = handleRequests();
                more |= dispatcher.turn();
                if (!more) {
                    wakeup.sleep(dispatcher.idleNanos());
                }
            }
            dispatcher.stop();
            rejectRemaining();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                failStop.stop("serving watches", e);
            }
        }
    }

    /** Rejects streams that were opened during the last iteration of the pump's loop. */
    private void rejectRemaining() {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            dispatcher.delivery().send(request.stream(), WatchListener::stopped);
        }
    }

    private boolean handleRequests() {
        for (int i = 0; i < WatchLimits.REQUESTS_PER_TURN; i++) {
            Request request = requests.poll();
            if (request == null) {
                return false;
            }
            handle(request);
        }
        return true;
    }

    private void handle(Request request) {
        if (!request.stream().isClosed()) {
            request.work().accept(dispatcher);
        }
        try {
            request.done().run();
        } catch (RuntimeException e) {
            dispatcher.delivery().abort(request.stream(), e);
        }
    }

    /** Closes all streams. */
    @Override
    public void close() {
        closed = true;
        wakeup.wake();
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
