package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.concurrent.ThreadScheduler;
import io.cairn.consensus.ratis.IdleFollower;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTimerIT {
    private static final long TIMEOUT = 1000;
    private static final long POLL_INTERVAL = 50;

    private final SimulatedTime time = new SimulatedTime();
    private long now;
    private long heard;
    private @Nullable RuntimeException failure;
    private final List<Long> elections = new ArrayList<>();
    private final ElectionTimer timer = new ElectionTimer(
            new ElectionTimer.Follower() {
                @Override
                public long silentMillis() {
                    if (failure != null) {
                        throw failure;
                    }
                    return now - heard;
                }

                @Override
                public boolean backdateContact(RaftPeerId leader, long millis) {
                    heard = now - millis;
                    return true;
                }

                @Override
                public void campaign() {
                    elections.add(now - heard);
                    heard = now;
                }
            },
            Duration.ofMillis(TIMEOUT),
            time);

    private void skip(long millis) {
        now += millis;
        time.advance(Duration.ofMillis(millis));
    }

    private void passUntil(long then) {
        while (now < then) {
            skip(POLL_INTERVAL);
            timer.poll();
        }
    }

    /** However many heartbeats came before. */
    @Test
    void shouldCampaignWithinTwoTimeoutsOfTheLastHeartbeat() {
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

    /** Heartbeats that arrived during the pause have not been read yet. */
    @Test
    void shouldGiveTheLeaderTimeAfterAPauseOfItsOwn() {
        passUntil(TIMEOUT / 2);
        skip(10 * TIMEOUT);
        timer.poll();
        passUntil(now + TIMEOUT);
        assertEquals(List.of(), elections);
        passUntil(now + TIMEOUT);
        assertEquals(1, elections.size());
    }

    @Test
    void shouldMakeAFollowerOfRatisACandidate(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory);
                Scheduler thread = new ThreadScheduler("test")) {
            new ElectionTimer(follower.division(), Runnable::run, Duration.ofMillis(200), Clock.SYSTEM).start(thread);

            Await.until("a candidate", follower.division().getInfo()::isCandidate);
        }
    }

    /** The scheduler of a running peer logs it as a warning. */
    @Test
    void shouldPassAFailureToItsScheduler() {
        failure = new IllegalStateException("Ratis has changed");
        timer.start(time.newScheduler());

        assertSame(failure, assertThrows(IllegalStateException.class, () -> skip(POLL_INTERVAL)));
    }
}
