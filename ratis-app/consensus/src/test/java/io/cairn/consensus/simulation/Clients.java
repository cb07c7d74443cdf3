package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends concurrent writes and reads to random peers, and passes every response to the checker. */
final class Clients {
    private static final int BURST_MAX = 8;
    private static final int STALENESS_MICROS_MAX = 300_000;

    private final World world;
    private final Network network;
    private final Checker checker;

    /** The number of pending requests on each process. */
    private final Map<SimulatedPeer, Integer> pending = new IdentityHashMap<>();

    private long writes;

    Clients(World world, Network network, Checker checker) {
        this.world = world;
        this.network = network;
        this.checker = checker;
    }

    /** Sends requests until the scheduler is closed. */
    void run(Scheduler scheduler) {
        // Bursts fill batches and entries, and make the proposer linger.
        for (int left = world.chance(0.1) ? BURST_MAX : 1; left > 0; left--) {
            SimulatedPeer peer = network.peer(world.anyPeer());
            if (peer != null && !world.chance(world.scenario.reads())) {
                write(peer);
            } else if (peer != null) {
                read(peer, world.chance(0.8) ? Duration.ZERO : world.upTo(STALENESS_MICROS_MAX));
            }
        }
        scheduler.schedule(world.upTo(world.scenario.requestMicros()), () -> run(scheduler));
    }

    boolean isWaitingFor(SimulatedPeer peer) {
        return pending.getOrDefault(peer, 0) > 0;
    }

    /** Completes with whether the write was acknowledged. */
    CompletableFuture<Boolean> write(SimulatedPeer peer) {
        long write = ++writes;
        checker.proposed(peer, write);
        pending.merge(peer, 1, Integer::sum);
        return peer.proposer.propose(MemoryState.command(write)).handle((outcome, failure) -> {
            pending.merge(peer, -1, Integer::sum);
            if (outcome instanceof Outcome.Put put) {
                peer.record(Event.WRITE_ACKNOWLEDGED, () -> write + " at revision " + put.revision());
                checker.acknowledged(write, put.revision());
            } else if (failure instanceof UnavailableException unavailable) {
                failed(peer, write, unavailable.reason());
            } else {
                peer.fail("write " + write, failure);
            }
            return failure == null;
        });
    }

    private void failed(SimulatedPeer peer, long write, UnavailableException.Reason reason) {
        switch (reason) {
            case TIMED_OUT -> peer.record(Event.WRITE_TIMED_OUT, () -> Long.toString(write));
            case OUTCOME_LOST -> {
                peer.record(Event.WRITE_OUTCOME_LOST, () -> Long.toString(write));
                checker.reportedApplied(write);
            }
            default -> {
                peer.record(Event.WRITE_REJECTED, () -> write + ": " + reason);
                checker.rejected(write);
            }
        }
    }

    /**
     * Completes with whether the read succeeded.
     *
     * @param staleness zero for a linearizable read
     */
    CompletableFuture<Boolean> read(SimulatedPeer peer, Duration staleness) {
        long sinceMicros = world.micros() - staleness.toNanos() / 1000;
        pending.merge(peer, 1, Integer::sum);
        return (staleness.isZero() ? peer.reads.linearizable() : peer.reads.fresh(staleness))
                .handle((index, failure) -> {
                    pending.merge(peer, -1, Integer::sum);
                    if (failure == null) {
                        long revision = peer.state.contents().revision();
                        peer.record(
                                Event.READ, () -> "revision " + revision + ", as of " + sinceMicros + " us or later");
                        checker.read(peer.id, revision, sinceMicros);
                    } else {
                        peer.record(Event.READ_FAILED, failure::getMessage);
                    }
                    return failure == null;
                });
    }
}
