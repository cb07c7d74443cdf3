package io.cairn.common.concurrent;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates threads that have a name for thread dumps and do not keep the process alive. */
public final class DaemonThreads {
    /**
     * How long an idle thread of a pool lives. It is long enough that a steady load never starts a thread, and short
     * enough that an idle peer soon has none.
     */
    private static final long KEEP_ALIVE_SECONDS = 20;

    private DaemonThreads() {}

    /** Creates an unstarted thread. */
    public static Thread of(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static void start(String name, Runnable task) {
        of(name, task).start();
    }

    /** Returns a factory for thread pools that gives all its threads the same name. */
    public static ThreadFactory named(String name) {
        return task -> of(name, task);
    }

    /**
     * Creates a pool of at most this many threads, which terminate after 20 seconds without a task.
     *
     * @param queue holds the tasks that wait for a thread; further tasks are rejected
     */
    public static ThreadPoolExecutor pool(String name, int threads, BlockingQueue<Runnable> queue) {
        var pool = new ThreadPoolExecutor(threads, threads, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS, queue, named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Creates a single-threaded executor for immediate, delayed and periodic tasks. */
    public static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(named(name));
    }
}
