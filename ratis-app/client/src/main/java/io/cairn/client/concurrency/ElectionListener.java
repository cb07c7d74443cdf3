package io.cairn.client.concurrency;

import io.cairn.client.CairnException;

/**
 * A listener that is notified when a candidate gains or loses leadership. Methods are called one at a time on the
 * candidate's thread and may block. An exception terminates the candidacy and is passed to the thread's
 * {@link Thread.UncaughtExceptionHandler}.
 */
public interface ElectionListener {
    /**
     * Called when the candidate becomes leader. Closing {@code leadership} resigns and moves the candidate to the back
     * of the queue. If this method blocks, it should check {@link Leadership#isLeader()} periodically.
     */
    void elected(Leadership leadership);

    /**
     * Called when leadership ends, once after each {@link #elected}. If the candidate is being closed, a successor is
     * elected only after this method returns. If leadership ended for another reason, there may already be a new
     * leader.
     */
    void deposed(Leadership leadership);

    /**
     * Called when the candidacy fails permanently, for example because the user may not write the election's keys or
     * the client was closed. This method is not called for transient failures.
     */
    void ended(CairnException why);
}
