package io.cairn.server;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.FailStop.RepairableException;
import io.cairn.consensus.StartRefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a peer, and restarts it when its store turns out to be corrupt. The restart repairs the store. The loop runs on
 * one thread.
 */
public final class RepairLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLoop.class);

    /**
     * The minimum time between restarts. It prevents a restart loop if a store fails repeatedly but passes verification
     * each time.
     */
    static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(1);

    /**
     * The time that a corrupt peer has to close its ports and files. This takes less than a second unless the disk
     * hangs.
     */
    static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HALT_POLL_INTERVAL = Duration.ofMillis(10);

    public interface Starter {
        /**
         * Starts the peer.
         *
         * @param isCorrupt returns whether this run has already failed, so that the starter can stop waiting for the
         *     peer
         */
        Running start(FailStop failStop, BooleanSupplier isCorrupt) throws StartRefusedException;
    }

    /** One run of the peer; see {@link Peer#halt} and {@link Peer#isReleased}. */
    public record Running(Runnable halt, BooleanSupplier released) {}

    private record Corruption(String what, Throwable cause) {
        boolean isSuperseded() {
            return cause.getCause() instanceof FailStop.DivergedFromMajorityException divergence
                    && divergence.isSuperseded();
        }
    }

    private final Starter starter;
    private final FailStop exit;
    private final Clock clock;

    /**
     * Creates the loop.
     *
     * @param exit terminates the process after a fault that a restart cannot repair
     */
    public RepairLoop(Starter starter, FailStop exit, Clock clock) {
        this.starter = starter;
        this.exit = exit;
        this.clock = clock;
    }

    /** Runs the peer, and blocks until {@code exit} has been called. */
    public void run() throws StartRefusedException, InterruptedException {
        long restartedAt = clock.nanoTime() - RESTART_INTERVAL_MIN.toNanos();
        while (true) {
            CompletableFuture<Corruption> found = new CompletableFuture<>();
            Running peer = starter.start((what, cause) -> onFault(found, what, cause), found::isDone);
            Corruption corruption = found.join();
            boolean tooSoon =
                    !corruption.isSuperseded() && clock.nanoTime() - restartedAt < RESTART_INTERVAL_MIN.toNanos();
            if (tooSoon || !halt(peer, corruption.cause())) {
                exit.stop(corruption.what(), corruption.cause());
                return;
            }
            restartedAt = corruption.isSuperseded() ? restartedAt : clock.nanoTime();
        }
    }

    /**
     * Handles a fault. Once corruption has been found, further faults of the same run are ignored, because they are its
     * consequences.
     */
    private void onFault(CompletableFuture<Corruption> found, String what, Throwable cause) {
        if (cause instanceof RepairableException) {
            found.complete(new Corruption(what, cause));
        } else if (!found.isDone()) {
            exit.stop(what, cause);
        }
    }

    /**
     * Halts the peer and returns whether it has released its files. If it has not, a repair is safe only after the
     * process has exited.
     */
    private boolean halt(Running peer, Throwable cause) throws InterruptedException {
        LOG.error("repairing this peer, which is unavailable until the repair is done: {}", cause.getMessage(), cause);
        CompletableFuture<Void> halted =
                CompletableFuture.runAsync(peer.halt(), task -> DaemonThreads.start("halt", task));
        long deadline = clock.nanoTime() + HALT_TIMEOUT.toNanos();
        while (!halted.isCompletedExceptionally() && clock.nanoTime() - deadline < 0) {
            if (halted.isDone()
                    && !halted.isCompletedExceptionally()
                    && peer.released().getAsBoolean()) {
                return true;
            }
            clock.sleep(HALT_POLL_INTERVAL);
        }
        return false;
    }
}
