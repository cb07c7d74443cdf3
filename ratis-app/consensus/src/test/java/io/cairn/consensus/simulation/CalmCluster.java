package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.snapshot.SnapshotPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that control three simulated peers step by step, without random faults or scheduled snapshots. */
abstract class CalmCluster {
    private static final Duration STEP = Duration.ofNanos(50_000);
    private static final long NEVER = 1L << 40;
    private static final Scenario CALM = new Scenario(
            3, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, new SnapshotPolicy(NEVER, 1, NEVER, NEVER, NEVER, Duration.ofDays(1)));

    final World world = new World(1, random -> CALM, null);
    private final Network network = new Network(world);
    final Checker checker = new Checker(world);
    final Clients clients = new Clients(world, network, checker);
    private final Cluster cluster = new Cluster(world, network, checker);
    SimulatedPeer leader;
    List<SimulatedPeer> followers;

    @BeforeEach
    void start() {
        world.stopFaults();
        cluster.heal();
        awaitLeader();
    }

    @AfterEach
    void check() {
        assertNull(world.violation());
    }

    void awaitLeader() {
        await(() -> cluster.running().stream().anyMatch(peer -> peer.raft.leadsReady()));
        leader = cluster.running().stream()
                .filter(peer -> peer.raft.leadsReady())
                .findAny()
                .orElseThrow();
        followers =
                cluster.running().stream().filter(peer -> peer.id != leader.id).toList();
    }

    /** Starts a new process on the disk of a peer that has crashed. */
    SimulatedPeer restart(SimulatedPeer crashed) {
        cluster.start(crashed.id);
        return network.peer(crashed.id);
    }

    /** Waits for the condition and returns the elapsed simulated time. */
    Duration await(BooleanSupplier condition) {
        long since = world.micros();
        while (!condition.getAsBoolean()) {
            assertTrue(world.micros() - since < 10_000_000, "still waiting");
            world.time.advance(STEP);
        }
        return Duration.ofNanos(1000 * (world.micros() - since));
    }

    Duration write() {
        return await(clients.write(leader)::isDone);
    }

    Duration untilApplied(SimulatedPeer follower) {
        return await(() -> follower.state.contents().revision() == checker.revision());
    }
}
