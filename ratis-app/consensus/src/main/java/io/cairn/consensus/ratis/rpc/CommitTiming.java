package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Decides when one follower hears of commits: at once if one of its clients waits, with the next entry if it has readers, and otherwise
 * at intervals. Indices are in Ratis' numbering. Thread-safe.
 */
final class CommitTiming {
    /** If no client of the follower is waiting, the next entry gets this long to carry the commit index for free. */
    private static final Duration DELAY = Duration.ofMillis(3);

    /**
     * A follower without readers hears of commits only this often. It then applies several entries in a row, which costs a fraction of
     * waking for each.
     */
    private static final Duration INTERVAL = Duration.ofMillis(20);

    /** A peer whose clients watch keys or follow a log asks for a read index every two seconds. */
    private static final Duration READERS_TIMEOUT = Duration.ofSeconds(5);

    private final Clock clock;

    /** The highest index that a client of the follower is waiting for. */
    private final AtomicLong awaited = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    private volatile long readersUntilNanos;

    CommitTiming(Clock clock) {
        this.clock = clock;
        this.readersUntilNanos = clock.nanoTime();
    }

    /** Lets the commit index be sent without delay once it reaches this index. */
    void expedite(long index) {
        awaited.accumulateAndGet(index, Math::max);
    }

    /** Like {@link #expedite}, for a read at the follower. */
    void read(long index) {
        readersUntilNanos = clock.nanoTime() + READERS_TIMEOUT.toNanos();
        expedite(index);
    }

    long awaited() {
        return awaited.get();
    }

    /** Whether clients of the follower have read lately, or may be waiting for changes. */
    boolean hasReaders() {
        return clock.nanoTime() - readersUntilNanos < 0;
    }

    /** The highest commit index to tell the follower for now. */
    long limit() {
        return hasReaders() ? Long.MAX_VALUE : awaited.get();
    }

    /** How long after an entry its commit is sent at the latest. */
    Duration delay() {
        return hasReaders() ? DELAY : INTERVAL;
    }
}
