package io.cairn.common.concurrent;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/** Threads of a peer: each has a name for thread dumps, and none keeps the process alive. */
public final class DaemonThreads {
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

    /** A single-threaded executor for immediate, delayed and periodic tasks. */
    public static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(named(name));
    }
}
