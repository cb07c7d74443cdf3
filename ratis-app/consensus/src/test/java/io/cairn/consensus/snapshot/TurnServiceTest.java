package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.snapshot.SnapshotSchedule.Turns;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Peer 1 is the leader; requests from the voters 2 and 3 and the learner 4 go through its real peer service. */
class TurnServiceTest {
    private final SimulatedTime time = new SimulatedTime();
    private final PeerService leaderPort = new PeerService(1, () -> 9);
    private boolean cut;
    private boolean leads = true;
    private final TurnService leader = of(1);
    private final TurnService second = of(2);
    private final TurnService third = of(3);

    TurnServiceTest() {
        leader.register(leaderPort);
    }

    private TurnService of(long id) {
        PeerCalls calls = new PeerCalls(this::carry, id, () -> 9, Long::toString);
        return new TurnService(id, new Members(id), calls, time);
    }

    private CompletableFuture<byte[]> carry(String address, byte[] bytes, Duration timeout, boolean quick) {
        assertEquals("1", address);
        return cut ? CompletableFuture.failedFuture(new IOException("cut")) : leaderPort.handle(bytes);
    }

    private final class Members implements TurnService.Cluster {
        private final long self;

        private Members(long self) {
            this.self = self;
        }

        @Override
        public boolean leads() {
            return leads && self == 1;
        }

        @Override
        public long leader() {
            return 1;
        }

        @Override
        public List<Participant> participants() {
            return List.of(
                    new Participant(1, "1", true),
                    new Participant(2, "2", true),
                    new Participant(3, "3", true),
                    new Participant(4, "4", false));
        }

        @Override
        public boolean isResponsive(long peer) {
            return true;
        }
    }

    private boolean within(Turns turns, Duration timeout) {
        long deadline = time.nanoTime() + timeout.toNanos();
        while (time.nanoTime() - deadline < 0) {
            if (turns.tryAcquire()) {
                return true;
            }
            time.advance(SnapshotSchedule.POLL_INTERVAL);
        }
        return false;
    }

    private boolean soon(Turns turns) {
        return within(turns, Duration.ofSeconds(60));
    }

    /** True if the peer still has no turn after several requests. */
    private boolean notYet(Turns turns) {
        return !within(turns, TransferLimits.TURN_REQUEST_INTERVAL.multipliedBy(2));
    }

    @Test
    void shouldGrantTurnsOneAtATimeAndToTheLeaderLast() {
        assertTrue(notYet(leader));
        assertTrue(soon(second));
        assertTrue(notYet(third));
        second.release();
        assertTrue(notYet(leader));
        assertTrue(soon(third));
        assertTrue(notYet(leader));
        third.release();
        assertTrue(soon(leader));
        assertTrue(notYet(second));
        leader.release();
        assertTrue(soon(second));
    }

    @Test
    void shouldKeepNoVoterWaitingForALearner() {
        assertTrue(soon(of(4)));
        for (TurnService voter : List.of(second, third, leader)) {
            assertFalse(notYet(voter));
            voter.release();
        }
    }

    @Test
    void shouldProceedWithoutATurnWhenTheLeaderIsSilent() {
        cut = true;
        long begin = time.nanoTime();
        assertTrue(soon(second));
        assertTrue(time.nanoTime() - begin >= TransferLimits.TURN_SILENCE_MAX.toNanos(), "took it early");
        second.release();
        assertTrue(notYet(second), "the next one waits again");
    }

    @Test
    void shouldRequestATurnWhileTheClockIsNegative() {
        time.advance(Duration.ofSeconds(2));
        assertTrue(time.nanoTime() < 0);
        assertTrue(within(second, Duration.ofSeconds(1)));
    }

    @Test
    void shouldNotGetATurnFromANonLeader() {
        leads = false;
        assertTrue(notYet(second));
    }

    @Test
    void shouldKeepWaitingWhileTheLeaderDeniesTheTurn() {
        assertTrue(soon(second));
        assertFalse(within(third, TransferLimits.TURN_SILENCE_MAX.plusSeconds(1)));
    }
}
