package io.cairn.consensus.ratis.rpc;

import static io.cairn.consensus.raft.ReplicationState.IN_SYNC;
import static io.cairn.consensus.raft.ReplicationState.LAGGING;
import static io.cairn.consensus.raft.ReplicationState.STALLED;
import static io.cairn.consensus.raft.ReplicationState.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.raft.ReplicationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class FollowerLagTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final long FIRST = 100;

    private final SimulatedTime time = new SimulatedTime();
    private final FollowerLag lag = new FollowerLag(time, ELECTION_TIMEOUT, FIRST);

    /** The changes of state during 100 heartbeats. The arguments give each peer's new entries at the nth heartbeat. */
    private List<ReplicationState> states(LongUnaryOperator leader, LongUnaryOperator follower) {
        List<ReplicationState> states = new ArrayList<>();
        for (long beat = 0; beat < 100; beat++) {
            long match = FIRST + follower.applyAsLong(beat);
            lag.sample(FIRST + leader.applyAsLong(beat), match);
            if (states.isEmpty() || states.get(states.size() - 1) != lag.state(match)) {
                states.add(lag.state(match));
            }
            time.advance(ELECTION_TIMEOUT.dividedBy(2));
        }
        return states;
    }

    /**
     * A new leader assumes that a follower has already been silent for two election timeouts. Assuming a longer silence
     * could let a joiner replace a live member.
     */
    @Test
    void shouldCountTheSilenceOfANewFollowerFromTwoElectionTimeouts() {
        time.advance(ELECTION_TIMEOUT);
        assertEquals(ELECTION_TIMEOUT.multipliedBy(3), lag.silence());
        lag.responded();
        time.advance(ELECTION_TIMEOUT);
        assertEquals(ELECTION_TIMEOUT, lag.silence());
    }

    @Test
    void shouldKeepTheFollowerOfAnIdleClusterInSync() {
        assertEquals(List.of(IN_SYNC), states(beat -> 0, beat -> 0));
    }

    @Test
    void shouldKeepAFollowerInSyncThatIsAlwaysManyEntriesButLittleTimeBehind() {
        assertEquals(List.of(IN_SYNC), states(beat -> beat * 1_000_000, beat -> Math.max(0, beat - 2) * 1_000_000));
    }

    @Test
    void shouldKeepAFollowerInSyncThatIsOneSlowSyncBehindAnEquallySlowLeader() {
        assertEquals(List.of(IN_SYNC), states(beat -> beat / 6, beat -> Math.max(0, beat / 6 - 1)));
    }

    @Test
    void shouldFindAFollowerThatLacksASingleEntryAndTakeItBackOnceItHasIt() {
        assertEquals(List.of(IN_SYNC, STALLED, IN_SYNC), states(beat -> beat < 10 ? 0 : 1, beat -> beat < 19 ? 0 : 1));
    }

    @Test
    void shouldNotTakeBackAFollowerThatAdvancesButStaysFarBehind() {
        assertEquals(List.of(IN_SYNC, LAGGING), states(beat -> 2 * beat, beat -> beat));
    }

    @Test
    void shouldNotVouchForAFollowerThatHasNotAcknowledgedTheLogOfANewLeader() {
        assertEquals(List.of(UNKNOWN, STALLED), states(beat -> 0, beat -> -FIRST - 1));
    }

    @Test
    void shouldCallAFollowerSilentAfterFourElectionTimeouts() {
        time.advance(ELECTION_TIMEOUT.multipliedBy(3));
        lag.responded();
        time.advance(ELECTION_TIMEOUT.multipliedBy(3));
        assertFalse(lag.isSilent());
        time.advance(ELECTION_TIMEOUT);
        assertTrue(lag.isSilent());
    }
}
