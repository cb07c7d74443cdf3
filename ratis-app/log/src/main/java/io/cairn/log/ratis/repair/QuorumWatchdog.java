package io.cairn.log.ratis.repair;

import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if it has not heard from a majority for two election timeouts. Ratis checks this only when
 * no events arrive, and every write is an event, so an isolated leader under write load would never step down. Nor
 * would one with a hung disk: heartbeats need no disk, but nothing commits until the leader has fsynced it.
 */
public final class QuorumWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumWatchdog.class);

    public static final long NOT_HELD_UP = Long.MIN_VALUE;

    private final Leadership leadership;
    private final long hangMillis;
    private final long silentMillis;
    private final ScheduledExecutorService thread;

    /** Confined to the watchdog thread. */
    private boolean leads;

    private long leadsSinceNanos;

    /** Confined to the watchdog thread, like the next field. */
    private long heldUpAt = NOT_HELD_UP;

    private long heldUpSinceNanos;

    /** The leader operations that the watchdog needs. */
    public interface Leadership {
        /** The other voters of each configuration that must agree; empty when this peer does not lead. */
        List<List<ServerRpcProto>> voters();

        /**
         * The last index flushed locally, if a majority could commit later entries without this peer; otherwise
         * {@link #NOT_HELD_UP}.
         */
        long heldUpAt();

        /** Steps down without choosing a successor. */
        void stepDown();

        /** Like {@link #stepDown}, but makes another voter take over immediately. */
        void handOver();
    }

    public QuorumWatchdog(Leadership leadership, Duration electionTimeout) {
        this.leadership = leadership;
        this.hangMillis = electionTimeout.toMillis();
        this.silentMillis = 2 * electionTimeout.toMillis();
        this.thread = DaemonThreads.scheduler("quorum-watchdog");
        long period = electionTimeout.toMillis() / 4;
        thread.scheduleWithFixedDelay(this::check, period, period, TimeUnit.MILLISECONDS);
    }

    private void check() {
        try {
            List<List<ServerRpcProto>> voters = leadership.voters();
            if (leadsLongEnough(!voters.isEmpty())
                    && voters.stream().anyMatch(others -> !hasQuorum(others, silentMillis))) {
                LOG.warn("stepping down: no majority has answered for {} ms", silentMillis);
                leads = false;
                leadership.stepDown();
            } else if (hangs(leadership.heldUpAt())) {
                LOG.warn(
                        "handing over: the disk has written nothing for {} ms, and the others can do without",
                        hangMillis);
                heldUpAt = NOT_HELD_UP;
                leadership.handOver();
            }
        } catch (RuntimeException e) {
            LOG.debug("no check: {}", e.toString());
        }
    }

    /**
     * Ratis initially reports a new leader's followers as silent for two election timeouts, so the value is meaningful
     * only after this peer has been leader for that long.
     */
    private boolean leadsLongEnough(boolean now) {
        if (now && !leads) {
            leadsSinceNanos = System.nanoTime();
        }
        leads = now;
        return leads && System.nanoTime() - leadsSinceNanos >= TimeUnit.MILLISECONDS.toNanos(silentMillis);
    }

    private boolean hangs(long now) {
        if (now == NOT_HELD_UP || now != heldUpAt) {
            heldUpAt = now;
            heldUpSinceNanos = System.nanoTime();
            return false;
        }
        return System.nanoTime() - heldUpSinceNanos >= TimeUnit.MILLISECONDS.toNanos(hangMillis);
    }

    /** Whether this peer and the voters that responded recently form a majority. */
    static boolean hasQuorum(List<ServerRpcProto> others, long silentMillis) {
        long heard = others.stream()
                .filter(o -> o.getLastRpcElapsedTimeMs() <= silentMillis)
                .count();
        return 2 * (heard + 1) > others.size() + 1;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
