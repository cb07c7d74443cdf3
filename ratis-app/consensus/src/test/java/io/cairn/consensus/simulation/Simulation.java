package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One run, which consists of a few seconds of requests and faults followed by recovery. It depends only on its seed.
 */
final class Simulation {
    private static final Duration SLICE = Duration.ofMillis(20);

    /**
     * The time allowed for recovery. It covers a request timeout and a snapshot transfer. It is shorter than the
     * timeout of an append, because recovery must not depend on that timeout.
     */
    private static final long RECOVERY_MICROS = 20_000_000;

    /**
     * @param violated null if all invariants held
     * @param counts by the ordinal of the {@link Event}
     */
    record Result(long seed, Invariant violated, String violation, long micros, long[] counts) {}

    private final World world;
    private final Checker checker;
    private final Cluster cluster;
    private final Clients clients;

    private Simulation(World world) {
        Network network = new Network(world);
        this.world = world;
        this.checker = new Checker(world);
        this.cluster = new Cluster(world, network, checker);
        this.clients = new Clients(world, network, checker);
    }

    /** @param trace null for none */
    static Result run(long seed, Consumer<String> trace) {
        World world = new World(seed, trace);
        try {
            Simulation simulation = new Simulation(world);
            simulation.injectFaults();
            simulation.recover();
        } catch (RuntimeException e) {
            world.check(
                    false,
                    Invariant.NO_PEER_FAILS,
                    () -> e + " at " + Arrays.stream(e.getStackTrace()).limit(5).toList());
        }
        return new Result(seed, world.violated(), world.violation(), world.micros(), world.counts);
    }

    private void injectFaults() {
        try (Scheduler phase = world.time.newScheduler()) {
            clients.run(phase);
            cluster.injectFaults(phase);
            runUntil(world.scenario.micros(), () -> false);
        }
    }

    private void recover() {
        world.stopFaults();
        cluster.heal();
        long deadline = world.micros() + RECOVERY_MICROS;
        await(deadline, "the restart of all peers", () -> cluster.running().size() == world.scenario.peers());
        for (SimulatedPeer peer : cluster.running()) {
            awaitSuccess(deadline, "a write on p" + peer.id, () -> clients.write(peer));
            awaitSuccess(deadline, "a read on p" + peer.id, () -> clients.read(peer, Duration.ZERO));
        }
        await(
                deadline,
                "a response to every request",
                () -> cluster.running().stream().noneMatch(clients::isWaitingFor));
        await(deadline, "equal states", this::statesAreEqual);
    }

    private boolean statesAreEqual() {
        List<MemoryState.Contents> states = cluster.running().stream()
                .map(peer -> peer.state.contents())
                .distinct()
                .toList();
        return states.size() == 1 && states.get(0).revision() == checker.revision();
    }

    private void awaitSuccess(long deadline, String what, Supplier<CompletableFuture<Boolean>> request) {
        boolean succeeded = false;
        while (!succeeded && world.violated() == null) {
            CompletableFuture<Boolean> response = request.get();
            world.time.advance(SLICE);
            await(deadline, what, response::isDone);
            succeeded = response.getNow(false);
        }
    }

    private void await(long deadline, String what, BooleanSupplier condition) {
        runUntil(deadline, condition);
        world.check(world.micros() < deadline, Invariant.CLUSTER_RECOVERS, () -> "still waiting for " + what);
    }

    private void runUntil(long deadline, BooleanSupplier condition) {
        while (world.micros() < deadline && world.violated() == null && !condition.getAsBoolean()) {
            world.time.advance(SLICE);
        }
    }
}
