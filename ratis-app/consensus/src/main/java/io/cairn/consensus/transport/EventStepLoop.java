package io.cairn.consensus.transport;

import io.cairn.common.concurrent.StepLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link StepLoop} whose steps are tasks of an event loop. */
final class EventStepLoop implements StepLoop {
    private final EventLoop loop;
    /**
     * Whether {@link #wake} has nothing to do. This is the case before the start, while a step is queued, and after the
     * last step.
     */
    private final AtomicBoolean awake = new AtomicBoolean(true);

    private final Runnable run = this::run;

    // Confined to the event loop.
    private LongSupplier step = () -> DONE;
    private @Nullable ScheduledFuture<?> timer;

    EventStepLoop(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public void start(LongSupplier repeated) {
        execute(() -> {
            step = repeated;
            run();
        });
    }

    @Override
    public void wake() {
        if (!awake.getAndSet(true)) {
            execute(run);
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            // The event loop has terminated, so no more steps run.
        }
    }

    private void run() {
        awake.set(false);
        long nanos = step.getAsLong();
        if (nanos == DONE) {
            step = () -> DONE;
            awake.set(true);
        } else {
            wakeWithin(nanos);
        }
    }

    /**
     * Schedules a wakeup. A timer that fires earlier is kept, because an extra step costs less than a new timer for
     * each step.
     */
    private void wakeWithin(long nanos) {
        ScheduledFuture<?> last = timer;
        if (last != null && !last.isDone() && last.getDelay(TimeUnit.NANOSECONDS) <= nanos) {
            return;
        }
        if (last != null) {
            last.cancel(false);
        }
        timer = loop.schedule(this::wake, nanos, TimeUnit.NANOSECONDS);
    }
}
