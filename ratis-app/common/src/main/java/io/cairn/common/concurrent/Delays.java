package io.cairn.common.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Delays short tasks on a thread of Cairn's own. The JDK's timer thread is shared with the application, whose callbacks run there after
 * {@code orTimeout}, and would stop all timers of all clients if they blocked.
 */
public final class Delays {
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private Delays() {}

    /** The thread ends when it is idle, so that an application that embeds Cairn can be unloaded. */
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
