package io.cairn.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Returns every record once and in order, through failovers and outages of any length. Only one thread may read from a
 * follower, but any thread may close it. All followers of a client share one stream, and each holds up to two pages of
 * 256 KiB.
 *
 * <p>A follower fails permanently with a {@link CairnException}:
 *
 * <ul>
 *   <li>TRIMMED or DELETED if records are removed before it gets them, or if its single log is deleted;
 *   <li>OTHER_HISTORY if the cluster is restored from a backup;
 *   <li>what its {@link Start} documents;
 *   <li>UNAVAILABLE or another transient kind, if no endpoint has accepted it within the request timeout;
 *   <li>PERMISSION_DENIED, OVERLOADED if its peer has too many followers, or CANCELLED once it or its client is closed.
 * </ul>
 */
public sealed interface Follower extends AutoCloseable permits LogSubscriber, Cursor {
    /** Waits for the next record. No record is lost if the thread is interrupted. */
    LogRecord next() throws InterruptedException;

    /** Waits for the next record; empty if none arrives in time. */
    Optional<LogRecord> poll(Duration timeout) throws InterruptedException;

    /** Whether a peer with a quorum is serving it, as of a few seconds ago. Tells a quiet log from an outage. */
    boolean isConnected();

    @Override
    void close();
}
