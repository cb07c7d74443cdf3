package io.cairn.common.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs short tasks after a delay, on a dedicated thread. The JDK's timer thread is unsuitable, because the
 * application's callbacks run there after {@code orTimeout}. A callback that blocked would stop the timers of all
 * clients.
 */
public final class Delays {
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private Delays() {}

    /** Creates the timer. Its thread terminates when idle, so that an application that embeds Cairn can be unloaded. */
    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("cairn-delays"));
        timer.setKeepAliveTime(5, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    /** Returns an executor that runs each task after this delay. The tasks must not block. */
    public static Executor after(long delay, TimeUnit unit) {
        return task -> TIMER.schedule(task, delay, unit);
    }
}
