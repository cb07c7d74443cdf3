package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which messages the leader omits for followers that have no waiting clients. The network has no faults. */
class QuietFollowersTest extends CalmCluster {
    private static final int WRITES = 200;

    @BeforeEach
    void writeOnce() {
        write();
    }

    private long messagesOfWrites() {
        long before = world.counts[Event.MESSAGE.ordinal()];
        for (int i = 0; i < WRITES; i++) {
            write();
        }
        return world.counts[Event.MESSAGE.ordinal()] - before;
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
