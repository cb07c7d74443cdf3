package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.snapshot.SnapshotPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which messages the leader omits for followers that have no waiting clients. The network has no faults. */
class QuietFollowersTest {
    private static final int WRITES = 200;
    private static final Duration STEP = Duration.ofNanos(50_000);
    private static final long NEVER = 1L << 40;
    private static final Scenario CALM = new Scenario(
            3, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, new SnapshotPolicy(NEVER, 1, NEVER, NEVER, NEVER, Duration.ofDays(1)));

    private final World world = new World(1, random -> CALM, null);
    private final Network network = new Network(world);
    private final Checker checker = new Checker(world);
    private final Cluster cluster = new Cluster(world, network, checker);
    private final Clients clients = new Clients(world, network, checker);
    private SimulatedPeer leader;
    private List<SimulatedPeer> followers;

    @BeforeEach
    void elect() {
        world.stopFaults();
        cluster.heal();
        await(() -> cluster.running().stream().anyMatch(peer -> peer.raft.leadsReady()));
        leader = cluster.running().stream()
                .filter(peer -> peer.raft.leadsReady())
                .findAny()
                .orElseThrow();
        followers = cluster.running().stream().filter(peer -> peer != leader).toList();
        write();
    }

    @AfterEach
    void check() {
        assertNull(world.violation());
    }

    /** Waits for the condition and returns the elapsed simulated time. */
    private Duration await(BooleanSupplier condition) {
        long since = world.micros();
        while (!condition.getAsBoolean()) {
            assertTrue(world.micros() - since < 10_000_000, "still waiting");
            world.time.advance(STEP);
        }
        return Duration.ofNanos(1000 * (world.micros() - since));
    }

    private Duration write() {
        return await(clients.write(leader)::isDone);
    }

    private long messagesOfWrites() {
        long before = world.counts[Event.MESSAGE.ordinal()];
        for (int i = 0; i < WRITES; i++) {
            write();
        }
        return world.counts[Event.MESSAGE.ordinal()] - before;
    }

    private Duration untilApplied(SimulatedPeer follower) {
        return await(() -> follower.state.contents().revision() == checker.revision());
    }

    private void read(SimulatedPeer follower) {
        await(clients.read(follower, Duration.ZERO)::isDone);
    }

    @Test
    void shouldSendFewerMessagesUntilTheFollowersHaveReadersAndAfterTheyHaveGone() {
        long quiet = messagesOfWrites();
        followers.forEach(this::read);
        long withReaders = messagesOfWrites();
        world.time.advance(Duration.ofSeconds(5));
        long quietAgain = messagesOfWrites();

        assertTrue(Math.max(quiet, quietAgain) < withReaders, quiet + ", " + withReaders + ", " + quietAgain);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldDelayAWriteOnlyBrieflyWhenEitherFollowerDies(int follower) {
        messagesOfWrites();
        followers.get(follower).crash();
        for (int i = 0; i < 10; i++) {
            Duration took = write();
            assertTrue(took.toMillis() < 15, took::toString);
        }
    }

    @Test
    void shouldNotifyAFollowerOfCommitsSoonAndOneWithReadersSooner() {
        read(followers.get(0));
        Duration slowest = Duration.ZERO;
        for (int i = 0; i < WRITES; i++) {
            write();
            Duration withReaders = untilApplied(followers.get(0));
            assertTrue(withReaders.toMillis() < 15, withReaders::toString);
            Duration quiet = withReaders.plus(untilApplied(followers.get(1)));
            slowest = quiet.compareTo(slowest) > 0 ? quiet : slowest;
            read(followers.get(0));
        }
        assertTrue(slowest.toMillis() >= 15 && slowest.toMillis() < 50, slowest::toString);
    }
}
