package io.cairn.common.concurrent;

import org.jspecify.annotations.Nullable;

/**
 * Lets a thread run an action before each call that it makes through a client or an embedded peer. A consumer uses this
 * to commit the operations of earlier records before its handler calls the cluster.
 */
public final class BeforeCalls {
    private static final ThreadLocal<@Nullable Runnable> ACTION = new ThreadLocal<>();

    private BeforeCalls() {}

    /** Sets the action of the current thread. It may block, and an exception that it throws prevents the call. */
    public static void set(Runnable action) {
        ACTION.set(action);
    }

    public static void clear() {
        ACTION.remove();
    }

    /** Runs the action of the current thread, if it has one. The action's own calls do not run it again. */
    public static void run() {
        Runnable action = ACTION.get();
        if (action != null) {
            ACTION.set(null);
            try {
                action.run();
            } finally {
                ACTION.set(action);
            }
        }
    }
}
