package io.cairn.server.budget;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides how much of its large messages a connection sends before it yields to the others of its port. A small response
 * waits for one turn of each such connection, so the turns get shorter as more of them send. Thread-safe.
 */
public final class SendTurns {
    /** The bytes that the sending connections divide among their turns. */
    private static final int ROUND_BYTES = 256 << 10;

    /** Shorter turns would take too many system calls. */
    private static final int TURN_BYTES_MIN = 64 << 10;

    private final AtomicInteger senders = new AtomicInteger();

    SendTurns() {}

    /** Counts a connection that has begun to send, until it calls {@link #leave}. */
    public void join() {
        senders.incrementAndGet();
    }

    public void leave() {
        senders.decrementAndGet();
    }

    public int turnBytes() {
        return Math.max(TURN_BYTES_MIN, ROUND_BYTES / Math.max(1, senders.get()));
    }
}
