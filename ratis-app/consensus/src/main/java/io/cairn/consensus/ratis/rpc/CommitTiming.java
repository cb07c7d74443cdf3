package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.store.batch.Entry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Decides when the commit index is sent to one follower. It is sent immediately if a client of the follower is waiting,
 * with the next entry if the follower has readers, and otherwise at intervals. Indexes are in Ratis' numbering.
 * Thread-safe.
 */
final class CommitTiming {
    /**
     * How long the leader waits for another entry that can carry the commit index, if no client of the follower is
     * waiting.
     */
    private static final Duration DELAY = Duration.ofMillis(3);

    /**
     * The interval at which a follower without readers receives the commit index. The follower then applies several
     * entries in a row, which is much cheaper than waking up for each entry.
     */
    private static final Duration INTERVAL = Duration.ofMillis(20);

    /**
     * How long a follower counts as having readers after its last read, or after the last append for its subscribers. A peer whose clients watch keys or subscribe to
     * a log requests a read index every two seconds.
     */
    private static final Duration READERS_TIMEOUT = Duration.ofSeconds(5);

    private final Clock clock;

    /** The highest index that a client of the follower is waiting for. */
    private final AtomicLong awaited = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    private volatile long readersUntilNanos;

    /** The prefixes of the logs that the follower has subscribers for, until {@link #subscribedUntilNanos}. */
    private volatile List<String> subscribedPrefixes = List.of();

    private volatile long subscribedUntilNanos;

    CommitTiming(Clock clock) {
        this.clock = clock;
        this.readersUntilNanos = clock.nanoTime();
    }

    /** Lets the commit index be sent without delay once it reaches this index. */
    void expedite(long index) {
        awaited.accumulateAndGet(index, Math::max);
    }

    /**
     * Like {@link #expedite}, for a read at the follower.
     *
     * @param prefixes the prefixes of the subscribed logs if the read is a heartbeat of subscribers, and otherwise empty
     */
    void read(long index, List<String> prefixes) {
        long until = clock.nanoTime() + READERS_TIMEOUT.toNanos();
        if (prefixes.isEmpty()) {
            readersUntilNanos = until;
        } else {
            subscribedPrefixes = prefixes;
            subscribedUntilNanos = until;
        }
        expedite(index);
    }

    /** Counts the follower's subscribers as readers if the entry may have records for them. */
    void appended(Entry entry) {
        List<String> prefixes = subscribedPrefixes;
        long now = clock.nanoTime();
        if (!prefixes.isEmpty()
                && now - subscribedUntilNanos < 0
                && entry.mayAppendTo(log -> prefixes.stream().anyMatch(log::startsWith))) {
            readersUntilNanos = now + READERS_TIMEOUT.toNanos();
        }
    }

    long awaited() {
        return awaited.get();
    }

    /** Returns whether clients of the follower have read lately, or may be waiting for changes. */
    boolean hasReaders() {
        return clock.nanoTime() - readersUntilNanos < 0;
    }

    /** Returns the highest commit index that may currently be sent to the follower. */
    long limit() {
        return hasReaders() ? Long.MAX_VALUE : awaited.get();
    }

    /** Returns the longest delay between an entry and the message that commits it. */
    Duration delay() {
        return hasReaders() ? DELAY : INTERVAL;
    }
}
