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

/** Runs a peer, and starts it again when its store is found damaged, which repairs it. One thread runs it. */
public final class RepairLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLoop.class);

    /** A store that fails again and again, yet is intact when it is verified, must not keep the peer restarting. */
    static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(1);

    /** For a damaged peer to close its ports and files, which takes less than a second unless the disk hangs. */
    static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HALT_POLL_INTERVAL = Duration.ofMillis(10);

    public interface Starter {
        /** @param isDamaged whether this run has already failed, so that there is no use in waiting for it */
        Running start(FailStop failStop, BooleanSupplier isDamaged) throws StartRefusedException;
    }

    /** One run of the peer; see {@link Peer#halt} and {@link Peer#isReleased}. */
    public record Running(Runnable halt, BooleanSupplier released) {}

    private record Damage(String what, Throwable cause) {}

    private final Starter starter;
    private final FailStop exit;
    private final Clock clock;

    /** @param exit ends the process, for the faults that a restart does not repair */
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
            if (clock.nanoTime() - restartedAt < RESTART_INTERVAL_MIN.toNanos() || !halt(peer, damage.cause())) {
                exit.stop(damage.what(), damage.cause());
                return;
            }
            restartedAt = clock.nanoTime();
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

    /** Returns whether the peer has let go of its files. If not, only the end of the process makes a repair safe. */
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
