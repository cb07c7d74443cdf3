package io.cairn.log.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.MemoryPlan;
import io.cairn.log.ratis.Delivered;
import io.cairn.log.ratis.ForgedHeartbeat;
import io.cairn.log.ratis.RatisServer;
import io.cairn.log.ratis.model.RaftIds;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTimerTest {
    private static final long CLUSTER = 9;
    private static final long TIMEOUT = 1000;
    private static final long POLL_INTERVAL = 50;

    private long now;
    private long heard;
    private final List<Long> elections = new ArrayList<>();
    private final ElectionTimer timer = new ElectionTimer(
            new ElectionTimer.Follower() {
                @Override
                public long silentMillis() {
                    return now - heard;
                }

                @Override
                public boolean silence(RaftPeerId leader, long millis) {
                    heard = now - millis;
                    return true;
                }

                @Override
                public void standForElection() {
                    elections.add(now - heard);
                    heard = now;
                }
            },
            Duration.ofMillis(TIMEOUT),
            () -> now);

    @AfterEach
    void close() {
        timer.close();
    }

    private void passUntil(long then) {
        while (now < then) {
            now += POLL_INTERVAL;
            timer.poll();
        }
    }

    /** However long before that the leader was heard of again and again. */
    @Test
    void shouldStandForElectionWithinTwoTimeoutsOfTheLastHeartbeat() {
        for (int beats = 0; beats < 100; beats++) {
            heard = now;
            passUntil(now + TIMEOUT / 2);
        }
        assertEquals(List.of(), elections);
        while (elections.isEmpty()) {
            passUntil(now + POLL_INTERVAL);
        }
        long waited = elections.get(0);
        assertTrue(waited > TIMEOUT && waited < 2 * TIMEOUT, "stood for election after " + waited + " ms");
    }

    @Test
    void shouldWaitOnlyAMomentWhenTheLeaderDied() {
        passUntil(10 * TIMEOUT);
        elections.clear();
        heard = now;
        long died = now;
        assertTrue(timer.leaderDied(RaftIds.peerId(2)));
        assertTrue(now - heard >= TIMEOUT, "this peer's vote is free");
        passUntil(died + TIMEOUT / 4 + POLL_INTERVAL);
        assertEquals(1, elections.size());
    }

    /** What the leader said while the process stood still is read in the next moments. */
    @Test
    void shouldGiveTheLeaderTimeAfterAPauseOfItsOwn() {
        passUntil(TIMEOUT / 2);
        now += 10 * TIMEOUT;
        timer.poll();
        passUntil(now + TIMEOUT);
        assertEquals(List.of(), elections);
        passUntil(now + TIMEOUT);
        assertEquals(1, elections.size());
    }

    /** Its own timeouts are too long to be over in this test. */
    @Test
    void shouldMakeAFollowerOfRatisACandidate(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        Participant self = new Participant(1, "127.0.0.1:" + port, true);
        Participant leader = new Participant(2, "127.0.0.1:1", true);
        try (RatisServer server = new Delivered()
                .log(
                        new RatisServer.Options(
                                directory, 1, "127.0.0.1", port, Duration.ofHours(1), null, MemoryPlan.DEFAULT),
                        CLUSTER,
                        new Configuration(List.of(self, leader), List.of()))) {
            server.start(CLUSTER);
            server.takeCalls();
            Division division = (Division) RatisInternals.call(server, "division");
            assertTrue(new ForgedHeartbeat(CLUSTER, 1, leader.id(), self.id(), 0).heardAt(port));
            try (ElectionTimer impatient = new ElectionTimer(division, Duration.ofMillis(200))) {
                long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
                while (!division.getInfo().isCandidate() && System.nanoTime() - deadline < 0) {
                    TimeUnit.MILLISECONDS.sleep(5);
                }
                assertTrue(division.getInfo().isCandidate(), () -> "still there is " + impatient);
            }
        }
    }
}
