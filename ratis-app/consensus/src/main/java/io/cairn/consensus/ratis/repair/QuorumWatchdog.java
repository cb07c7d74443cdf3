package io.cairn.consensus.ratis.repair;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if it has not heard from a majority for two election timeouts. Ratis checks this only when
 * no events arrive, and every write is an event, so an isolated leader under write load would never step down. Nor
 * would one with a hung disk: heartbeats need no disk, but nothing commits until the leader has fsynced it.
 */
public final class QuorumWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumWatchdog.class);

    private static final int CHECKS_PER_TIMEOUT = 4;

    public static final long NOT_STALLED = Long.MIN_VALUE;

    private final Leadership leadership;
    private final long hangMillis;
    private final long silentMillis;
    private final Clock clock;

    /** Confined to the scheduler. */
    private boolean leads;

    private long leadsSinceNanos;

    /** Confined to the scheduler, like the next field. */
    private long stalledAt = NOT_STALLED;

    private long stalledSinceNanos;

    /** The leader operations that the watchdog needs. */
    public interface Leadership {
        /** The other voters of each configuration that must agree; empty when this peer does not lead. */
        List<List<ServerRpcProto>> voters();

        /**
         * The last index flushed locally, if a majority could commit later entries without this peer; otherwise
         * {@link #NOT_STALLED}.
         */
        long stalledAt();

        /** Steps down without choosing a successor. */
        void stepDown();

        /** Like {@link #stepDown}, but makes another voter take over immediately. */
        void handOver();
    }

    public QuorumWatchdog(Leadership leadership, Duration electionTimeout, Clock clock) {
        this.leadership = leadership;
        this.hangMillis = electionTimeout.toMillis();
        this.silentMillis = 2 * electionTimeout.toMillis();
        this.clock = clock;
    }

    /** Checks until the scheduler is closed. */
    public void start(Scheduler scheduler) {
        scheduler.every(Duration.ofMillis(hangMillis).dividedBy(CHECKS_PER_TIMEOUT), this::check);
    }

    private void check() {
        List<List<ServerRpcProto>> voters = leadership.voters();
        if (leadsLongEnough(!voters.isEmpty())
                && voters.stream().anyMatch(others -> !hasQuorum(others, silentMillis))) {
            LOG.warn("stepping down: no response from a majority for {} ms", silentMillis);
            leads = false;
            leadership.stepDown();
        } else if (hangs(leadership.stalledAt())) {
            LOG.warn(
                    "transferring leadership: Raft log writes have stalled for {} ms, and a majority is ahead",
                    hangMillis);
            stalledAt = NOT_STALLED;
            leadership.handOver();
        }
    }

    /**
     * Ratis initially reports a new leader's followers as silent for two election timeouts, so the value is meaningful
     * only after this peer has been leader for that long.
     */
    private boolean leadsLongEnough(boolean now) {
        if (now && !leads) {
            leadsSinceNanos = clock.nanoTime();
        }
        leads = now;
        return leads && clock.nanoTime() - leadsSinceNanos >= TimeUnit.MILLISECONDS.toNanos(silentMillis);
    }

    private boolean hangs(long now) {
        if (now == NOT_STALLED || now != stalledAt) {
            stalledAt = now;
            stalledSinceNanos = clock.nanoTime();
            return false;
        }
        return clock.nanoTime() - stalledSinceNanos >= TimeUnit.MILLISECONDS.toNanos(hangMillis);
    }

    /** Whether this peer and the voters that responded recently form a majority. */
    static boolean hasQuorum(List<ServerRpcProto> others, long silentMillis) {
        long heard = others.stream()
                .filter(o -> o.getLastRpcElapsedTimeMs() <= silentMillis)
                .count();
        return 2 * (heard + 1) > others.size() + 1;
    }
}
