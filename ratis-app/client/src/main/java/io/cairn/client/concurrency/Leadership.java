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

/** One term as leader of an election, until it is closed or lost. Thread-safe; any thread may close it. */
public final class Leadership implements AutoCloseable {
    private final CairnClient client;
    private final HeldLock lock;

    Leadership(CairnClient client, HeldLock lock) {
        this.client = client;
        this.lock = lock;
    }

    /**
     * The underlying lock. Its {@link HeldLock#fencingToken} is greater than that of every earlier leader,
     * {@link HeldLock#guard} makes a write conditional on still being leader, and {@link HeldLock#lost} signals loss of
     * leadership.
     */
    public HeldLock lock() {
        return lock;
    }

    /** Whether this client is still the leader, as far as it knows. Once false, stays false. */
    public boolean isLeader() {
        return lock.isHeld();
    }

    /**
     * Publishes a new value to observers. Fails with FAILED_PRECONDITION if this client is no longer the leader,
     * otherwise like {@link Kv#put(String, String)}.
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

    /** Resigns; see {@link HeldLock#close()}. */
    @Override
    public void close() {
        lock.close();
    }
}
