package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.internal.Calls;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the events of one engine under one lock, and lets the engine advance after each. Times are nanoseconds since the
 * loop was created. Except where stated, callers must hold the lock.
 */
final class EventLoop {
    static final long NEVER = Long.MAX_VALUE;

    private final Clock clock;
    private final Scheduler scheduler;
    private final long origin;
    private final Consumer<Runnable> dispatcher;
    private final AtomicBoolean woken = new AtomicBoolean();
    private long now;
    private long timerAt = NEVER;
    private Future<?> timer = CompletableFuture.completedFuture(null);

    /** @param dispatcher runs an event, and then advances the engine */
    EventLoop(Clock clock, Scheduler scheduler, Consumer<Runnable> dispatcher) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.origin = clock.nanoTime();
        this.dispatcher = dispatcher;
    }

    /** Takes the lock for an action, on any thread. */
    synchronized <T extends @Nullable Object> T locked(Supplier<T> action) {
        now = clock.nanoTime() - origin;
        return action.get();
    }

    /** Runs an event later. It needs no lock. */
    void post(Runnable event) {
        scheduler.execute(() -> dispatch(event));
    }

    private synchronized void dispatch(Runnable event) {
        now = clock.nanoTime() - origin;
        dispatcher.accept(event);
    }

    /** Makes the engine advance. It needs no lock. */
    void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            post(() -> woken.set(false));
        }
    }

    /** Makes the outcome of a call an event. */
    <T> void await(CompletableFuture<T> call, Consumer<? super T> succeeded, Consumer<CairnException> failed) {
        call.whenComplete((result, thrown) -> post(() -> {
            switch (Calls.cause(thrown)) {
                case null -> succeeded.accept(result);
                case CairnException failure -> failed.accept(failure);
                case Throwable unexpected -> throw new IllegalStateException(unexpected);
            }
        }));
    }

    long now() {
        return now;
    }

    long after(Duration delay) {
        return now + Math.min(TimeUnit.NANOSECONDS.convert(delay), NEVER - now);
    }

    /** Returns whether a time has come. If not, the engine advances then at the latest. */
    boolean isDue(long time) {
        wakeAt(time > now ? time : NEVER);
        return time <= now;
    }

    void wakeAt(long time) {
        if (time < timerAt) {
            timer.cancel(false);
            timerAt = time;
            timer = scheduler.schedule(Duration.ofNanos(time - now), () -> dispatch(() -> timerAt = NEVER));
        }
    }

    /** Drops all later events. */
    void close() {
        scheduler.close();
    }
}
