package io.cairn.client.concurrency;

import io.cairn.client.CairnException;
import io.cairn.client.Compare;
import io.cairn.common.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * A lock held by this client until it is closed or lost. Its lease is renewed in the background. The lock is
 * thread-safe, and any thread may close it. See {@link Locks} for an example.
 */
public final class HeldLock implements AutoCloseable {
    private final LeasedKey own;

    HeldLock(LeasedKey own) {
        this.own = own;
    }

    /** Returns the key that represents this lock in the store. */
    public Bytes key() {
        return own.key();
    }

    /**
     * Returns the fencing token, which is the revision at which the lock was requested. The token is greater than the
     * token of every previous holder. An external resource can fence stale holders by rejecting tokens below the
     * highest token that it has seen.
     */
    public long fencingToken() {
        return own.revision();
    }

    /**
     * Returns a condition for a {@link io.cairn.client.Txn} that is true if this lock is held when the transaction
     * runs. The condition protects a write even if this client was paused and has not yet noticed that it lost the
     * lock.
     */
    public Compare guard() {
        return own.exists();
    }

    /**
     * Returns whether the lock is still held, as far as this client knows. Once the result is false, it stays false.
     */
    public boolean isHeld() {
        return own.isAlive();
    }

    /**
     * Returns a future that completes with the reason when the lock is lost or must be presumed lost. This happens if
     * the TTL elapses while the cluster is unreachable, if the lock's key is deleted, or if the client is closed. The
     * future never completes after {@link #close()}. Its callbacks may block.
     */
    public CompletableFuture<CairnException> lost() {
        return own.lost();
    }

    /** Completes when the lock is lost or closed. Callbacks run on any thread and must not block. */
    CompletableFuture<?> ended() {
        return own.ended();
    }

    /**
     * Releases the lock, even if the thread is interrupted. If the cluster cannot be reached within the request
     * timeout, the lock expires with its lease. Does nothing if the lock was lost.
     */
    @Override
    public void close() {
        own.close();
    }
}
