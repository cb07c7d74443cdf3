package io.cairn.client;

import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Calls an application's listener on the callback executor, one call at a time. Requests the next events only after the
 * listener has returned.
 */
final class WatchCallbacks implements WatchListener {
    private final Watch watch;
    private final WatchListener listener;
    private final Executor callbacks;

    /** The last call of the listener. Guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    WatchCallbacks(Watch watch, WatchListener listener, Executor callbacks) {
        this.watch = watch;
        this.listener = listener;
        this.callbacks = callbacks;
    }

    @Override
    public void events(WatchEvents events) {
        enqueue(() -> {
            try {
                listener.events(events);
                watch.requestNext();
            } catch (RuntimeException | Error e) {
                watch.close();
                listener.ended(new CairnException(
                        CairnException.Kind.CANCELLED, CairnException.Applied.NO, "the listener failed: " + e, e));
            }
        });
    }

    @Override
    public void ended(CairnException why) {
        enqueue(() -> listener.ended(why));
    }

    private synchronized void enqueue(Runnable call) {
        last = last.thenRunAsync(
                () -> {
                    if (!watch.isClosedByApplication()) {
                        call.run();
                    }
                },
                callbacks);
    }
}
