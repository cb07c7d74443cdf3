package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Header;
import io.cairn.client.Kv;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;

/**
 * One term as the leader of an election. The term lasts until this object is closed or leadership is lost. This class
 * is thread-safe, and any thread may close it.
 */
public final class Leadership implements AutoCloseable {
    private final CairnClient client;
    private final HeldLock lock;

    Leadership(CairnClient client, HeldLock lock) {
        this.client = client;
        this.lock = lock;
    }

    /**
     * Returns the underlying lock. Its {@link HeldLock#fencingToken} is greater than that of every earlier leader,
     * {@link HeldLock#guard} makes a write conditional on still being leader, and {@link HeldLock#lost} signals loss of
     * leadership.
     */
    public HeldLock lock() {
        return lock;
    }

    /**
     * Returns whether this client is still the leader, as far as it knows. Once the result is false, it stays false.
     */
    public boolean isLeader() {
        return lock.isHeld();
    }

    /**
     * Publishes a new value to observers. Fails with FAILED_PRECONDITION if this client is no longer the leader. Other
     * failures are the same as for {@link Kv#put(String, String)}.
     */
    public Header proclaim(String value) {
        Op put = Op.put(lock.key(), Bytes.utf8(value), PutOptions.DEFAULTS.ignoreLease());
        Kv.TxnResult result = client.kv().commit(Txn.when(lock.guard()).then(put));
        if (!result.succeeded()) {
            throw new CairnException(
                    Kind.FAILED_PRECONDITION, Applied.NO, lock.key() + " is no longer the leader", null);
        }
        return result.header();
    }

    /** Resigns from leadership by releasing the lock, as described in {@link HeldLock#close()}. */
    @Override
    public void close() {
        lock.close();
    }
}
