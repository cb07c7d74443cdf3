package io.cairn.common.concurrent;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread sleep until there is work. {@link LockSupport#unpark} alone can lose wakeups. If the thread waits for
 * a lock after its last check for work, that wait consumes the permit. The thread then sleeps although work is pending.
 */
public final class Wakeup {
    private final AtomicBoolean due = new AtomicBoolean();
    private volatile @Nullable Thread sleeper;

    /** Call after making work visible to the sleeper. Thread-safe; never blocks. */
    public void wake() {
        if (!due.getAndSet(true)) {
            LockSupport.unpark(sleeper);
        }
    }

    /**
     * Returns on {@link #wake} (immediately if it was called since the last return), on timeout, or spuriously. Check
     * for work afterwards. Must always be called by the same thread.
     */
    public void sleep(long nanos) {
        sleeper = Thread.currentThread();
        if (!due.get()) {
            LockSupport.parkNanos(this, nanos);
        }
        due.set(false);
    }
}
