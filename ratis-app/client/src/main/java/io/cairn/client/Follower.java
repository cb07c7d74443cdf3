package io.cairn.client;

import io.cairn.common.Preview;
import java.time.Duration;
import java.util.Optional;

/**
 * A subscriber to one log, or to all logs with a prefix. It returns every record once and in order, across failovers
 * and outages of any length. {@link LogSource#follow} creates a subscriber. This type is unrelated to the follower role
 * in Raft.
 *
 * <pre>{@code
 * try (Follower orders = client.log("orders").follow(Start.OLDEST)) {
 *     while (true) {
 *         System.out.println(orders.next().value().text());
 *     }
 * }
 * }</pre>
 *
 * <p>Only one thread may read from a subscriber, but any thread may close it. All subscribers of a client share one
 * stream. Up to 16 of them buffer about 4 MiB each, and any others 512 KiB.
 *
 * <p>A subscriber fails permanently with a {@link CairnException} of one of these kinds:
 *
 * <ul>
 *   <li>TRIMMED or DELETED if records are removed before the subscriber receives them, or if it reads a single log and
 *       that log is deleted.
 *   <li>OTHER_HISTORY if the cluster is restored from a backup.
 *   <li>The kinds that its {@link Start} documents.
 *   <li>UNAVAILABLE or another transient kind if no endpoint has accepted the subscription within the request timeout.
 *   <li>PERMISSION_DENIED if the user may not read the logs.
 *   <li>OVERLOADED if the peer has too many subscribers.
 *   <li>CANCELLED once the subscriber or its client is closed.
 * </ul>
 */
public sealed interface Follower extends AutoCloseable permits LogSubscriber, Cursor {
    /** Blocks until the next record is available, and returns it. No record is lost if the thread is interrupted. */
    LogRecord next() throws InterruptedException;

    /** Returns the next record, or empty if no record arrives within the timeout. */
    Optional<LogRecord> poll(Duration timeout) throws InterruptedException;

    /**
     * Returns whether this subscriber is connected to a peer that can reach a quorum. The answer may be a few seconds
     * old. Use this method to distinguish an idle log from an outage.
     */
    boolean isConnected();

    /**
     * Returns the point after the last record that was returned, for {@link Start#at}. It also advances while this
     * subscriber's logs are idle. Call it on the thread that reads.
     *
     * @throws IllegalStateException if no record has been returned yet
     */
    @Preview
    Checkpoint checkpoint();

    @Override
    void close();
}
