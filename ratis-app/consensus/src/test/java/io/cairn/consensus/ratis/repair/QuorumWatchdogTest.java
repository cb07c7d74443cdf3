package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumWatchdogTest {
    private static final long SILENT = 1000;
    private static final long LONG_AGO = SILENT + 1;

    @ParameterizedTest
    @CsvSource({
        "0, 0, true", // alone
        "1, 0, false",
        "1, 1, true",
        "2, 0, false",
        "2, 1, true",
        "2, 2, true",
        "3, 1, false", // two of four are no majority
        "3, 2, true",
        "4, 1, false",
        "4, 2, true"
    })
    void shouldNeedAMajorityWithTheLeaderItself(int others, int heard, boolean quorum) {
        long[] silences = LongStream.concat(
                        LongStream.generate(() -> SILENT).limit(heard),
                        LongStream.generate(() -> LONG_AGO).limit(others - heard))
                .toArray();
        assertEquals(quorum, QuorumWatchdog.hasQuorum(voters(silences), SILENT));
    }

    @Test
    void shouldStepDownWhenOneHalfOfAJointConfigurationIsSilent() {
        assertTrue(stepsDown(List.of(voters(0, 0), voters(LONG_AGO, LONG_AGO))));
        assertTrue(stepsDown(List.of(voters(LONG_AGO, LONG_AGO), voters(0, 0))));
    }

    @Test
    void shouldDoNothingWhileBothHalvesRespondOrOnAFollower() {
        assertEquals(false, stepsDown(List.of(voters(0, LONG_AGO), voters(LONG_AGO, 0))));
        assertEquals(false, stepsDown(List.of()));
    }

    @Test
    void shouldStepDownWhenItsDiskStallsAMajority() {
        assertTrue(stepsDown(List.of(voters(0, 0)), () -> 7));
        AtomicLong written = new AtomicLong();
        assertEquals(false, stepsDown(List.of(voters(0, 0)), written::incrementAndGet), "slow, but it goes on");
        assertEquals(false, stepsDown(List.of(voters(0, 0)), () -> QuorumWatchdog.NOT_STALLED));
    }

    private static boolean stepsDown(List<List<ServerRpcProto>> voters) {
        return stepsDown(voters, () -> QuorumWatchdog.NOT_STALLED);
    }

    /** Whether it gives up leadership within ten election timeouts. */
    private static boolean stepsDown(List<List<ServerRpcProto>> voters, LongSupplier stalledAt) {
        AtomicBoolean down = new AtomicBoolean();
        QuorumWatchdog.Leadership leadership = new QuorumWatchdog.Leadership() {
            @Override
            public List<List<ServerRpcProto>> voters() {
                return voters;
            }

            @Override
            public long stalledAt() {
                return stalledAt.getAsLong();
            }

            @Override
            public void handOver() {
                down.set(true);
            }

            @Override
            public void stepDown() {
                down.set(true);
            }
        };
        SimulatedTime time = new SimulatedTime();
        Duration timeout = Duration.ofMillis(SILENT / 2);
        new QuorumWatchdog(leadership, timeout, time).start(time.newScheduler());
        time.advance(timeout.multipliedBy(10));
        return down.get();
    }

    private static List<ServerRpcProto> voters(long... silentMillis) {
        return LongStream.of(silentMillis)
                .mapToObj(ms ->
                        ServerRpcProto.newBuilder().setLastRpcElapsedTimeMs(ms).build())
                .toList();
    }
}
