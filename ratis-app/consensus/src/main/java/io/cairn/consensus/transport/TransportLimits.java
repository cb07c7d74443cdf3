package io.cairn.consensus.transport;

import java.time.Duration;

/** Limits and timeouts of connections between peers. */
public final class TransportLimits {
    /** The maximum size of a message. It fits the largest Raft log entry with a margin. */
    public static final int MESSAGE_BYTES_MAX = 16 << 20;

    /** The maximum unsent bytes per connection. More than this means that the other side has stopped reading. */
    static final int UNSENT_BYTES_MAX = 2 * MESSAGE_BYTES_MAX;

    /** The maximum requests in flight per connection. Callers batch, so a healthy connection has only a few. */
    static final int IN_FLIGHT_MAX = 1024;

    /**
     * The timeout for opening a connection. It allows one retransmission. TCP alone would keep retrying at growing
     * intervals.
     */
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** The minimum time between connection attempts. It is short compared to an election. */
    static final Duration RECONNECT_AFTER = Duration.ofMillis(40);

    /** The longest time for which a side of a connection sends nothing. It then sends a keep-alive. */
    static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(4);

    /** A connection that is silent for this long is closed. TCP would keep it for minutes. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private TransportLimits() {}
}
