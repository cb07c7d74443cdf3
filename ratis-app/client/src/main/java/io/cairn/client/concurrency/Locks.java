package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * Distributed exclusive locks, granted in request order. The locks interoperate with {@code etcdctl lock}, jetcd and
 * Go's {@code concurrency} package.
 *
 * <pre>{@code
 * try (HeldLock lock = Locks.of(client).acquire("locks/orders")) {
 *     client.kv().commit(Txn.when(lock.guard()).then(Op.put("orders/next", "43")));
 * }
 * }</pre>
 *
 * <p>Locks are not reentrant, so a thread that acquires the same lock twice deadlocks.
 *
 * <p>As in etcd, a lock reserves all keys under its name. For example, the lock {@code orders} reserves the prefix
 * {@code orders/}. Acquiring it also waits for other locks under that prefix, and fails with FAILED_PRECONDITION if it
 * would have to wait for a key without a lease. Each lock has its own lease.
 */
public final class Locks {
    /** The default TTL, which is longer than most JVM pauses and than a leader change. */
    static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private final CairnClient client;
    private final Duration ttl;

    private Locks(CairnClient client, Duration ttl) {
        this.client = client;
        this.ttl = ttl;
    }

    /** Returns the locks of this client's cluster, with a TTL of 10 s. The result is immutable and thread-safe. */
    public static Locks of(CairnClient client) {
        return new Locks(client, DEFAULT_TTL);
    }

    /**
     * Returns a copy with a different TTL (time to live), which is how long a lock stays held after its holder crashes
     * or loses contact with the cluster. The default is 10 seconds.
     *
     * @param timeToLive at least 1 second, in whole seconds. The cluster may grant more.
     */
    public Locks ttl(Duration timeToLive) {
        return new Locks(client, ContenderQueue.checkTtl(timeToLive));
    }

    /**
     * Blocks until the lock is acquired, tolerating peer failures. If this process stalls for longer than the TTL, it
     * rejoins the back of the queue.
     *
     * @throws InterruptedException if the thread is interrupted, in which case the caller leaves the queue
     * @throws CairnException if the cluster is unreachable or rejects the request, in which case the lock is not held
     */
    public HeldLock acquire(String name) throws InterruptedException {
        return tryAcquire(name, ContenderQueue.FOREVER).orElseThrow();
    }

    /**
     * Waits up to {@code timeout} for the lock. Fails like {@link #acquire}.
     *
     * @param timeout how long to wait for other holders, or zero to acquire the lock only if it is free. An
     *     unresponsive cluster can extend the wait by the request timeout.
     * @return the lock, or empty if it is still held by someone else
     */
    public Optional<HeldLock> tryAcquire(String name, Duration timeout) throws InterruptedException {
        return new ContenderQueue(client, name).enter(Bytes.EMPTY, ttl, timeout).map(HeldLock::new);
    }
}
