package io.cairn.consensus.bootstrap;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.raft.AppliedIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until this peer has applied the entries that the leader had committed when the peer was added, and logs the
 * progress.
 */
public final class JoinProgress {
    private static final Logger LOG = LoggerFactory.getLogger(JoinProgress.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /**
     * How long catch-up may make no progress before the join fails. It is well above the combined time of a slow disk,
     * an election and a restarted transfer.
     */
    static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(5);

    private final AppliedIndex applied;
    private final LongSupplier bytesFetched;
    private final BooleanSupplier waitsForSpace;
    private final Clock clock;

    /**
     * @param bytesFetched total snapshot bytes fetched by this process
     * @param waitsForSpace whether catch-up is waiting for disk space, which a restart would not fix
     */
    public JoinProgress(AppliedIndex applied, LongSupplier bytesFetched, BooleanSupplier waitsForSpace, Clock clock) {
        this.waitsForSpace = waitsForSpace;
        this.applied = applied;
        this.bytesFetched = bytesFetched;
        this.clock = clock;
    }

    /**
     * Blocks until the entry at this index is applied.
     *
     * @throws IOException if catch-up stalls for so long that only a restart can help; a restart resumes it
     */
    void await(long index) throws IOException, InterruptedException {
        long progress = -1;
        long lastProgress = clock.nanoTime();
        LogInterval logInterval = LogInterval.delayed(clock);
        while (applied.get() < index) {
            long now = clock.nanoTime();
            long total = applied.get() + bytesFetched.getAsLong();
            if (total != progress || waitsForSpace.getAsBoolean()) {
                progress = total;
                lastProgress = now;
            }
            if (now - lastProgress > PROGRESS_TIMEOUT.toNanos()) {
                throw new IOException(
                        "catching up made no progress for " + PROGRESS_TIMEOUT.toSeconds() + " s: applied "
                                + applied.get() + " of " + index + ", fetched " + bytesFetched.getAsLong() + " bytes");
            }
            if (logInterval.tryAcquire()) {
                LOG.info(
                        "catching up: applied {} of {}, fetched {} bytes of snapshots",
                        applied.get(),
                        index,
                        bytesFetched.getAsLong());
            }
            clock.sleep(POLL_INTERVAL);
        }
    }
}
