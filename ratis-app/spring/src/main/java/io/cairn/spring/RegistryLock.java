package io.cairn.spring;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** A lock handle from {@link CairnLockRegistry}. Handles with the same name share one lock. */
final class RegistryLock implements Lock {
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private final CairnLockRegistry registry;
    private final String name;

    RegistryLock(CairnLockRegistry registry, String name) {
        this.registry = registry;
        this.name = name;
    }

    @Override
    public void lock() {
        boolean interrupted = false;
        boolean locked = false;
        try {
            while (!locked) {
                try {
                    locked = tryLock(FOREVER);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        while (!tryLock(FOREVER)) {
            // This thread held the lock and lost it, so queue again.
        }
    }

    /**
     * Acquires the lock if it is free. This method may block for a call to the cluster. An interrupted thread does not
     * get the lock and stays interrupted.
     */
    @Override
    public boolean tryLock() {
        try {
            return tryLock(Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)));
    }

    /** Returns false on timeout, and also if this thread held the lock and has lost it. */
    private boolean tryLock(Duration timeout) throws InterruptedException {
        SharedLock lock = registry.use(name);
        int uses = 1;
        try {
            int lost = lock.releaseIfLost();
            uses += lost;
            if (lost == 0 && lock.tryLock(timeout)) {
                uses = 0;
            }
            return uses == 0;
        } finally {
            registry.release(name, uses);
        }
    }

    /** @throws ConcurrentModificationException if the lock was lost, so others may have changed the guarded state */
    @Override
    public void unlock() {
        boolean kept = registry.used(name).unlock();
        registry.release(name, 1);
        if (!kept) {
            throw new ConcurrentModificationException(
                    "the lock " + name + " was lost before it was released; another client may have held it since");
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("distributed locks do not support conditions");
    }
}
