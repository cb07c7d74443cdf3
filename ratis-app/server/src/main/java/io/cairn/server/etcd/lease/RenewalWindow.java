package io.cairn.server.etcd.lease;

import io.cairn.server.budget.Budget;

/**
 * How many renewals one stream may have in progress. The window doubles when the stream fills it and the budget allows.
 * Thread-safe.
 */
final class RenewalWindow {
    /** The initial window, whose memory is part of the fixed charge for every call. */
    static final int INITIAL = 4;

    /** The maximum window, which is enough to renew thousands of leases per second through a distant leader. */
    private static final int MAX = 512;

    /** The size of a renewal's future, its response header and its queue node. */
    private static final int RENEWAL_BYTES = 160;

    private final Budget budget;
    private int size = INITIAL;
    private int inProgress;
    private boolean closed;

    RenewalWindow(Budget budget) {
        this.budget = budget;
    }

    /** Counts a request, and returns the number of renewals by which the window has grown. */
    synchronized int received() {
        if (++inProgress < size || size == MAX || closed || !budget.tryAcquire((long) size * RENEWAL_BYTES)) {
            return 0;
        }
        size *= 2;
        return size / 2;
    }

    synchronized void responded() {
        inProgress--;
    }

    /** Returns the window's memory to the budget. Idempotent. */
    synchronized void close() {
        if (!closed) {
            closed = true;
            budget.release((long) (size - INITIAL) * RENEWAL_BYTES);
        }
    }
}
