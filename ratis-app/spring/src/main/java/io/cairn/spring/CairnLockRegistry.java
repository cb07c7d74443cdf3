package io.cairn.spring;

import io.cairn.client.concurrency.Locks;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Distributed locks for Spring Integration, for use with aggregators or a {@code LockRegistryLeaderInitiator}. The
 * locks are reentrant, as Spring expects. A lock named {@code key} is stored as {@code spring/key}, with special
 * characters escaped.
 *
 * <pre>{@code
 * Lock lock = registry.obtain("orders");
 * lock.lock();
 * try {
 *     processOrders();
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <p>If a lock was lost while it was held, its final {@code unlock()} throws a
 * {@link java.util.ConcurrentModificationException}. If the holder tries to reacquire the lost lock before unlocking
 * it, the earlier holds are discarded: {@code tryLock()} returns false, and {@code lock()} acquires the lock anew. The
 * locks do not support conditions.
 */
public final class CairnLockRegistry implements LockRegistry<Lock> {
    private static final String PREFIX = "spring/";

    private final Locks locks;
    /** Locks that a thread holds or is waiting for. */
    private final ConcurrentMap<String, SharedLock> inUse = new ConcurrentHashMap<>();

    /**
     * Creates a thread-safe registry. The TTL of {@code locks} determines how long a lock stays held after its holder
     * has crashed.
     */
    public CairnLockRegistry(Locks locks) {
        this.locks = locks;
    }

    @Override
    public Lock obtain(Object lockKey) {
        return new RegistryLock(this, PREFIX + URLEncoder.encode(lockKey.toString(), StandardCharsets.UTF_8));
    }

    /** Returns the named lock and adds a reference, to be released with {@link #release}. */
    SharedLock use(String name) {
        return inUse.compute(name, (key, known) -> (known == null ? new SharedLock(locks, name) : known).retain());
    }

    /** Returns the named lock, which must be in use. */
    SharedLock used(String name) {
        SharedLock lock = inUse.get(name);
        if (lock == null) {
            throw new IllegalMonitorStateException("the lock " + name + " is not held");
        }
        return lock;
    }

    /** @param uses how many references from {@link #use} to release */
    void release(String name, int uses) {
        for (int i = 0; i < uses; i++) {
            inUse.computeIfPresent(name, (key, known) -> known.releaseReference() ? known : null);
        }
    }
}
