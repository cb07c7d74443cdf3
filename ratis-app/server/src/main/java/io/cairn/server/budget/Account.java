package io.cairn.server.budget;

import io.cairn.consensus.ClientId;

/**
 * The bytes that one connection holds of a {@link Budget}. A small allowance is always available, so that a quiet
 * client is served however much other clients hold. Closing the connection releases all its bytes. Thread-safe; never
 * blocks.
 */
public final class Account {
    /**
     * The bytes that a connection can always use. This is enough for typical requests and responses, and small compared
     * with the fixed cost of a connection.
     */
    static final long ALLOWANCE_BYTES = 4 << 10;

    private final Budget budget;
    private final ClientId client;
    private long held;
    private volatile boolean hasClaimed;
    private boolean closed;

    Account(Budget budget, ClientId client) {
        this.budget = budget;
        this.client = client;
    }

    public Budget budget() {
        return budget;
    }

    public synchronized long held() {
        return held;
    }

    /** Takes the bytes if they are within the allowance or available in the budget. */
    public synchronized boolean tryAcquire(long bytes) {
        if (closed || held + bytes <= ALLOWANCE_BYTES) {
            return charge(bytes);
        }
        boolean acquired = budget.tryAcquire(bytes);
        held += acquired ? bytes : 0;
        return acquired;
    }

    /**
     * Acquires the bytes as described for {@link Budget#acquire}. Call this method on the event loop. Nothing is
     * granted after the connection has closed.
     */
    public void acquire(long bytes, Runnable granted) {
        hasClaimed = true;
        budget.acquire(this, client, bytes, () -> {
            if (recordGrant(bytes)) {
                granted.run();
            } else {
                budget.release(bytes);
            }
        });
    }

    private synchronized boolean recordGrant(long bytes) {
        held += closed ? 0 : bytes;
        return !closed;
    }

    /**
     * Takes the bytes even if they are not available. Returns false if the connection has closed, or must be closed for
     * overdrawing the budget.
     */
    public synchronized boolean charge(long bytes) {
        if (closed) {
            return false;
        }
        held += bytes;
        return budget.charge(bytes) || held <= ALLOWANCE_BYTES;
    }

    public void release(long bytes) {
        budget.release(take(bytes));
    }

    void close() {
        long rest;
        synchronized (this) {
            rest = take(held);
            closed = true;
        }
        if (hasClaimed) {
            budget.withdrawClaimsOf(this);
        }
        budget.release(rest);
    }

    private synchronized long take(long bytes) {
        long taken = closed ? 0 : bytes;
        held -= taken;
        return taken;
    }
}
