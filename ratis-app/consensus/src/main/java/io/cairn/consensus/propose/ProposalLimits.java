package io.cairn.consensus.propose;

import io.cairn.consensus.raft.Pipelining;
import java.time.Duration;

/** Limits and timeouts of the write path. */
public final class ProposalLimits {
    /** The timeout of a write. As in etcd, it is 5 s plus two election timeouts. */
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    /** Maximum queued commands per peer. At 20,000 writes per second, this is less than half a second of work. */
    static final int WAITING_MAX = 8192;

    /** The cost of a command in the fair queue, in addition to its size: about the heap that its call uses. */
    static final int COMMAND_OVERHEAD_BYTES = 1 << 10;

    /**
     * Maximum commands per batch: enough for any number of clients in practice, small enough to apply in milliseconds.
     */
    static final int BATCH_COMMANDS_MAX = 2048;

    /** Target batch size. A single command of the maximum size is still accepted. */
    static final int BATCH_BYTES_GOAL = 1 << 20;

    /**
     * Target batch size while a quiet client (one with small writes and no backlog) competes with another client's
     * backlog. The quiet client's write waits for the batch in flight and then for its own batch, so the batch size
     * determines its latency. The price is that the backlog needs more entries.
     */
    static final int SHORT_BATCH_BYTES_GOAL = 256 << 10;

    /** The number of short batches after a quiet client's write. This many batches take several seconds. */
    static final int SHORT_BATCHES = 128;

    /**
     * The largest write of a quiet client. Clients that send larger writes, even one at a time, gain more from full
     * batches than from short ones.
     */
    static final int QUIET_WRITE_BYTES_MAX = 16 << 10;

    /** The longest time that a batch or an entry waits for more commands. The package Javadoc has measurements. */
    static final Duration LINGER = Duration.ofMillis(8);

    /**
     * A second limit on lingering, as a multiple of the latency of the last batch or entry. For example, after a
     * latency of 1 ms, commands linger for at most 2 ms, so that a fast cluster stays fast.
     */
    static final int LINGER_ROUND_TRIPS = 2;

    /**
     * The smallest number of clients for which commands linger. With fewer clients, an extra entry is cheaper than
     * lingering.
     */
    static final int LINGER_FROM = 4;

    /**
     * The largest number of commands to linger for. With this many commands, the fixed cost of an entry no longer
     * matters.
     */
    static final int LINGER_COMMANDS_MAX = 256;

    /**
     * The size of the queued commands at which lingering stops. At this size, the fixed cost of an entry no longer
     * matters.
     */
    static final int LINGER_BYTES_MAX = 256 << 10;

    /**
     * Lingering pauses once it has timed out this many more times than it has succeeded. A garbage collection causes
     * one or two timeouts.
     */
    static final int LINGER_MISSES_MAX = 4;

    /**
     * How long lingering pauses. About a hundred entries are appended in this time, so further unsuccessful attempts to
     * linger delay only a small share of the writes.
     */
    static final Duration LINGER_PAUSE = Duration.ofMillis(250);

    /** Target entry size when combining batches. */
    static final int ENTRY_BYTES_GOAL = 2 << 20;

    /**
     * The maximum number of batches queued on the leader. Half of the queue is enough for all the batches that eight
     * peers can have in flight.
     */
    static final int WAITING_BATCHES_MAX = 16 * Pipelining.DEPTH_MAX;

    /** Maximum encoded command size. It exceeds the largest request that the API accepts (10 MiB). */
    static final int COMMAND_BYTES_MAX = 21 << 19;

    /**
     * The largest batch that is forwarded as a quick call, which the leader handles on its network thread. Appending
     * such a batch takes less time than a thread switch.
     */
    static final int QUICK_BATCH_BYTES_MAX = 32 << 10;

    /** Timeout after which a forwarded batch is resent to the leader or its successor. */
    static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(2);

    /** Minimum supported bandwidth between peers, which is used to extend the timeout for large batches. */
    private static final long LINE_BYTES_PER_SECOND = 1L << 20;

    /**
     * The delay before a retry after a rejection. It avoids a busy loop during an election or while a queue is full.
     */
    static final Duration RETRY_AFTER = Duration.ofMillis(5);

    /** How often deadlines and leadership are checked in the absence of wakeups. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The check interval when idle. Any new command wakes the proposer. */
    static final Duration IDLE_POLL_INTERVAL = Duration.ofSeconds(1);

    /** Maximum committed but unapplied entries, as in etcd. With more, responses would arrive too late. */
    public static final long LAG_MAX = 5000;

    private ProposalLimits() {}

    /**
     * Returns the timeout for forwarding a batch. {@code bytes} is the total size of this batch and of the earlier
     * batches that have no response yet.
     */
    static Duration forwardTimeout(long bytes) {
        return FORWARD_TIMEOUT.plusMillis(1000L * bytes / LINE_BYTES_PER_SECOND);
    }
}
