package io.cairn.client.concurrency;

import io.cairn.client.CairnException;
import io.cairn.client.Compare;
import io.cairn.common.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * A lock held by this client until it is closed or lost. Its lease is renewed in the background. Thread-safe; any
 * thread may close it.
 */
public final class HeldLock implements AutoCloseable {
    private final LeasedKey own;

    HeldLock(LeasedKey own) {
        this.own = own;
    }

    /** The key that represents this lock in the store. */
    public Bytes key() {
        return own.key();
    }

    /**
     * The revision at which the lock was requested, which is greater than the token of every previous holder. A
     * resource can fence off stale holders by rejecting tokens below the highest it has seen.
     */
    public long fencingToken() {
        return own.revision();
    }

    /**
     * A condition for a {@link io.cairn.client.Txn}: true if this lock is held when the transaction runs. Guards a
     * write even if this client was paused and does not know yet that it has lost the lock.
     */
    public Compare guard() {
        return own.exists();
    }

    /** Whether the lock is still held, as far as this client knows. Once false, stays false. */
    public boolean isHeld() {
        return own.isAlive();
    }

    /**
     * Completes with the reason when the lock is lost or must be presumed lost: its TTL elapsed while the cluster was
     * unreachable, its key was deleted, or the client was closed. Never completes after {@link #close()}. Callbacks may
     * block.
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
