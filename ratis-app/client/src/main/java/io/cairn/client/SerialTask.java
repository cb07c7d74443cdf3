package io.cairn.client;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A task that runs whenever it is woken, and occupies no thread in between. Its runs never overlap, and each sees the
 * effects of the earlier ones. Thread-safe.
 */
final class SerialTask {
    private final Executor threads;
    private final BooleanSupplier body;
    private boolean scheduled;
    private boolean woken;
    private @Nullable Thread thread;

    /** @param body returns false if it must never run again */
    SerialTask(Executor threads, BooleanSupplier body) {
        this.threads = threads;
        this.body = body;
    }

    /** Makes the task run, after the current run if there is one. Does not block. */
    void wake() {
        if (schedule()) {
            threads.execute(this::run);
        }
    }

    private synchronized boolean schedule() {
        boolean wasIdle = !scheduled;
        woken = true;
        scheduled = true;
        return wasIdle;
    }

    private void run() {
        boolean continues = true;
        while (continues && enter()) {
            try {
                continues = body.getAsBoolean();
            } finally {
                exit();
            }
        }
    }

    private synchronized boolean enter() {
        scheduled = woken;
        woken = false;
        thread = scheduled ? Thread.currentThread() : null;
        return scheduled;
    }

    private synchronized void exit() {
        thread = null;
    }

    /** Interrupts the current run, if there is one. */
    synchronized void interrupt() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    synchronized boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }
}
