package io.cairn.server.etcd.concurrency;

import io.cairn.api.error.ApiError;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.etcd.watch.WatchListener;
import io.cairn.server.etcd.watch.WatchListener.Rejection;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.etcd.watch.WatchSpec;
import io.cairn.server.etcd.watch.WatchStream;
import io.cairn.server.rpc.Caller;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Event;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * An internal watch that runs until an awaited event arrives. Completes on the pump thread, and also completes if the
 * events were compacted, since the waiter re-reads the keys anyway. Fails with {@link UnavailableException}.
 */
final class KeyWatch implements WatchListener {
    private final Predicate<Event> last;
    private final BooleanSupplier ready;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private KeyWatch(Predicate<Event> last, BooleanSupplier ready) {
        this.last = last;
        this.ready = ready;
    }

    /** An open watch. */
    record Open(WatchStream stream, CompletableFuture<Void> done) {
        /** Ends the watch as if the awaited event had arrived. Thread-safe. */
        void end() {
            done.complete(null);
        }
    }

    /**
     * Opens a watch on behalf of the caller.
     *
     * @param from the first revision to watch
     * @param last called with each event on the pump thread; returns true to end the watch
     * @param ready whether an event can be accepted now; after false, the owner must call {@link WatchStream#ready}
     *     later
     */
    static Open open(
            WatchPump pump, Caller caller, KeyRange range, long from, Predicate<Event> last, BooleanSupplier ready) {
        KeyWatch watch = new KeyWatch(last, ready);
        WatchStream stream = pump.open(watch, caller.principal());
        stream.create(new WatchSpec(0, range, from, true, true, false, false, false), () -> {});
        watch.done.whenComplete((ended, failure) -> stream.close(() -> {}));
        return new Open(stream, watch.done);
    }

    @Override
    public boolean ready() {
        return ready.getAsBoolean();
    }

    @Override
    public Response events(long id, long revision, WatchSpec spec) {
        return event -> {
            if (!done.isDone() && last.test(event.event())) {
                done.complete(null);
            }
        };
    }

    @Override
    public void compacted(long id, long compactedRevision) {
        done.complete(null);
    }

    @Override
    public void rejected(Rejection why, long revision) {
        done.completeExceptionally(
                switch (why) {
                    case NO_USER -> ApiError.USER_NAME_EMPTY.exception();
                    case LOGGED_OUT -> ApiError.INVALID_TOKEN.exception();
                    case DENIED -> ApiError.PERMISSION_DENIED.exception();
                    case MACHINE_SUSPENDED -> ApiError.MACHINE_SUSPENDED.exception();
                    case EMPTY_RANGE, DUPLICATE_ID, NEGATIVE_REVISION, TOO_MANY ->
                        new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS);
                });
    }

    @Override
    public void ended(long id, Rejection why, long revision) {
        rejected(why, revision);
    }

    @Override
    public void stopped() {
        done.completeExceptionally(new UnavailableException(UnavailableException.Reason.STOPPED));
    }

    @Override
    public void failed(RuntimeException why) {
        done.completeExceptionally(why);
    }

    @Override
    public void created(long id, long revision) {}

    @Override
    public void progress(long id, long revision) {}

    @Override
    public void progressOfAll(long revision) {}

    @Override
    public void canceled(long id, long revision) {}
}
