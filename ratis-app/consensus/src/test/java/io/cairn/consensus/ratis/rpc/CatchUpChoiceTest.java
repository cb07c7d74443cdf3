package io.cairn.consensus.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.raft.CatchUpCosts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CatchUpChoiceTest {
    /** Replaying an entry takes 1 ms, and installing a snapshot takes 1 s. */
    private static final class Costs implements CatchUpCosts {
        @Override
        public Duration replayTime(long entries) {
            return Duration.ofMillis(entries);
        }

        @Override
        public Duration installTime() {
            return Duration.ofSeconds(1);
        }
    }

    private final SimulatedTime time = new SimulatedTime();
    private boolean hasQuorumWithoutIt = true;
    private final CatchUpChoice choice = new CatchUpChoice(new Costs(), () -> hasQuorumWithoutIt, time);

    @Test
    void shouldChooseASnapshotOnlyIfItIsClearlyCheaper() {
        assertFalse(choice.choosesSnapshot(2000));
        assertTrue(choice.choosesSnapshot(2001));
    }

    @Test
    void shouldLeaveAFollowerThatIsMerelySlowOnTheRaftLog() {
        choice.progressed();
        assertFalse(choice.choosesSnapshot(1_000_000));
        choice.unreachable();
        assertTrue(choice.choosesSnapshot(1_000_000));
    }

    @Test
    void shouldSendTheRaftLogWhileCommitsDependOnTheFollower() {
        hasQuorumWithoutIt = false;
        assertFalse(choice.choosesSnapshot(5000));
        hasQuorumWithoutIt = true;
        assertTrue(choice.choosesSnapshot(5000));
        hasQuorumWithoutIt = false;
        assertTrue(choice.isAbandoned());
    }

    @Test
    void shouldFallBackToTheRaftLogIfTheSnapshotTakesTooLong() {
        assertTrue(choice.choosesSnapshot(5000));
        time.advance(Duration.ofSeconds(9));
        assertFalse(choice.isAbandoned());
        time.advance(Duration.ofSeconds(1));
        assertTrue(choice.isAbandoned());
        assertFalse(choice.choosesSnapshot(5000));
    }
}
