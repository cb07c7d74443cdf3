package io.cairn.server.logs;

import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.logs.TakeJobs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a take while its queue has no job. The take is always proposed in the end, because it also recovers the jobs
 * of a response that was lost. Thread-safe.
 */
final class DelayedTake {
    /** A worker that stops has to wait for its take. */
    private static final long MILLIS_MAX = 100;

    private final ServiceContext context;
    private final Caller caller = Caller.ofCall();
    private final Executor reader;
    private final CompletableFuture<Void> turn = new CompletableFuture<>();
    private volatile @Nullable JobWatch watch;

    private DelayedTake(ServiceContext context) {
        this.context = context;
        this.reader = context.replies().reader();
    }

    /** Returns a future that completes, on any thread, when the take of the current call should be proposed. */
    static CompletableFuture<Void> turn(
            ServiceContext context, Subscriptions subscriptions, JobDispatch dispatch, TakeJobs take, long millis) {
        DelayedTake delayed = new DelayedTake(context);
        Subscriptions.Subscription subscription =
                millis == 0 ? null : subscriptions.add(take.cursor().logs(), delayed.caller.tenant(), delayed::check);
        if (subscription == null) {
            return CompletableFuture.completedFuture(null);
        }
        delayed.watch = new JobWatch(take.cursor(), subscription, dispatch);
        delayed.turn.thenRun(subscription::close);
        if (take.tag().isEmpty()) {
            dispatch.delay(take.cursor(), delayed.turn);
        }
        delayed.check();
        return delayed.turn.completeOnTimeout(null, Math.min(millis, MILLIS_MAX), TimeUnit.MILLISECONDS);
    }

    private void check() {
        try {
            reader.execute(() -> {
                if (!turn.isDone() && isDue()) {
                    turn.complete(null);
                }
            });
        } catch (RejectedExecutionException _) {
            // The timeout ends the wait.
        }
    }

    private synchronized boolean isDue() {
        try {
            JobWatch jobs = watch;
            return jobs != null && jobs.hasJobs(context.reads(), caller, 0);
        } catch (RuntimeException reportedByTheTake) {
            return true;
        }
    }
}
