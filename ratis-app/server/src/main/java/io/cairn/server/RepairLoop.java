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

/** Runs a peer, and restarts it when its store is found damaged; the restart repairs the store. Runs on one thread. */
public final class RepairLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLoop.class);

    /** A store that fails again and again, yet is intact when it is verified, must not keep the peer restarting. */
    static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(1);

    /**
     * The time that a damaged peer gets to close its ports and files. This takes less than a second unless the disk
     * hangs.
     */
    static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HALT_POLL_INTERVAL = Duration.ofMillis(10);

    public interface Starter {
        /** @param isDamaged whether this run has already failed, so that there is no use in waiting for it */
        Running start(FailStop failStop, BooleanSupplier isDamaged) throws StartRefusedException;
    }

    /** One run of the peer; see {@link Peer#halt} and {@link Peer#isReleased}. */
    public record Running(Runnable halt, BooleanSupplier released) {}

    private record Damage(String what, Throwable cause) {
        boolean isSuperseded() {
            return cause.getCause() instanceof FailStop.OutvotedException outvoted && outvoted.isSuperseded();
        }
    }

    private final Starter starter;
    private final FailStop exit;
    private final Clock clock;

    /** @param exit the handler that ends the process after a fault that a restart does not repair */
    public RepairLoop(Starter starter, FailStop exit, Clock clock) {
        this.starter = starter;
        this.exit = exit;
        this.clock = clock;
    }

    /** Blocks until it has called {@code exit}. */
    public void run() throws StartRefusedException, InterruptedException {
        long restartedAt = clock.nanoTime() - RESTART_INTERVAL_MIN.toNanos();
        while (true) {
            CompletableFuture<Damage> found = new CompletableFuture<>();
            Running peer = starter.start((what, cause) -> onFault(found, what, cause), found::isDone);
            Damage damage = found.join();
            boolean tooSoon = !damage.isSuperseded() && clock.nanoTime() - restartedAt < RESTART_INTERVAL_MIN.toNanos();
            if (tooSoon || !halt(peer, damage.cause())) {
                exit.stop(damage.what(), damage.cause());
                return;
            }
            restartedAt = damage.isSuperseded() ? restartedAt : clock.nanoTime();
        }
    }

    /** Once damage is found, further faults of that run are only its consequences. */
    private void onFault(CompletableFuture<Damage> found, String what, Throwable cause) {
        if (cause instanceof RepairableException) {
            found.complete(new Damage(what, cause));
        } else if (!found.isDone()) {
            exit.stop(what, cause);
        }
    }

    /**
     * Halts the peer and returns whether it has released its files. If it has not, a repair is safe only after the
     * process has exited.
     */
    private boolean halt(Running peer, Throwable cause) throws InterruptedException {
        LOG.error("repairing this peer, which serves nothing meanwhile: {}", cause.getMessage(), cause);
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
