package io.cairn.spring;

import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A reentrant distributed lock shared by the threads of this process. Only the first thread in line contacts the
 * cluster.
 */
final class SharedLock {
    private final Locks locks;
    private final String name;
    private final ReentrantLock local = new ReentrantLock();

    /** The lock that is held in the cluster, or null. Guarded by {@link #local}. */
    private @Nullable HeldLock held;

    private int users;

    SharedLock(Locks locks, String name) {
        this.locks = locks;
        this.name = name;
    }

    /** Increments the reference count. Not thread-safe. */
    SharedLock retain() {
        users++;
        return this;
    }

    /** Decrements the reference count and returns whether the lock is still in use. */
    boolean releaseReference() {
        users--;
        return users > 0;
    }

    boolean tryLock(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        if (!local.tryLock(nanos, TimeUnit.NANOSECONDS)) {
            return false;
        }
        if (local.getHoldCount() > 1) {
            return true;
        }
        try {
            Duration left = Duration.ofNanos(Math.max(0, nanos - (System.nanoTime() - began)));
            held = locks.tryAcquire(name, left).orElse(null);
        } finally {
            if (held == null) {
                local.unlock();
            }
        }
        return held != null;
    }

    /**
     * Releases all of this thread's holds if the lock was lost. Callers that reacquire the lock to check that they
     * still own it, as {@code LockRegistryLeaderInitiator} does, must see the loss.
     *
     * @return the number of holds released, or 0 if the thread still holds the lock or never did
     */
    int releaseIfLost() {
        int holds = local.getHoldCount();
        HeldLock last = holds == 0 ? null : held;
        if (last == null || last.isHeld()) {
            return 0;
        }
        held = null;
        last.close();
        for (int i = 0; i < holds; i++) {
            local.unlock();
        }
        return holds;
    }

    /**
     * Releases one hold. Releasing the last hold releases the lock in the cluster.
     *
     * @return false if this was the last hold and the lock had been lost
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    boolean unlock() {
        if (!local.isHeldByCurrentThread()) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
        }
        HeldLock last = local.getHoldCount() == 1 ? held : null;
        boolean kept = last == null || last.isHeld();
        try {
            if (last != null) {
                held = null;
                last.close();
            }
        } finally {
            local.unlock();
        }
        return kept;
    }
}
