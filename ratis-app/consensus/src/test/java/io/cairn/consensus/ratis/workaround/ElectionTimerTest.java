package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedTime time = new SimulatedTime();
    private long term = 7;
    private final ElectionTimer timer = new ElectionTimer(TIMEOUT, () -> term, time, new Random());

    @BeforeEach
    void start() {
        timer.start();
    }

    private long millisUntilCampaign() {
        long start = time.currentTimeMillis();
        do {
            time.advance(timer.pollInterval());
        } while (!timer.poll(Role.FOLLOWER));
        assertTrue(timer.restartIfExpired());
        return time.currentTimeMillis() - start;
    }

    private void assertCampaignsBetween(long from, long to) {
        long waited = millisUntilCampaign();
        assertTrue(from <= waited && waited <= to, "campaigned after " + waited + " ms");
    }

    private void assertNoCampaignFor(Duration duration, Role role) {
        for (Duration left = duration; left.compareTo(timer.pollInterval()) >= 0; ) {
            Duration interval = timer.pollInterval();
            time.advance(interval);
            left = left.minus(interval);
            assertFalse(timer.poll(role));
        }
    }

    @Test
    void shouldLetOthersSucceedTheNextLeadersForAWhileAfterItHasResigned() {
        timer.resigned();
        timer.leaderHeard(++term);
        assertCampaignsBetween(2500, 3550);

        time.advance(TIMEOUT.multipliedBy(30));
        timer.poll(Role.FOLLOWER);
        timer.leaderHeard(++term);
        assertCampaignsBetween(1250, 1800);
    }

    /** All followers notice the exit at the same time, so campaigns at fixed intervals after it would often split the vote. */
    @Test
    void shouldSpreadTheCampaignsAfterTheLeadersExit() {
        Set<Long> waits = new HashSet<>();
        for (int exit = 0; exit < 100; exit++) {
            timer.leaderDied();
            waits.add(millisUntilCampaign());
        }
        assertTrue(waits.size() > 20, waits::toString);
    }

    @RepeatedTest(10)
    void shouldCampaignOnceALeaderWouldHaveFoundIt() {
        assertCampaignsBetween(100, 200);
    }

    @Test
    void shouldCampaignAgainImmediatelyWhenAPeerWithAnOlderLogHasStarted() {
        millisUntilCampaign();

        timer.refused();

        assertCampaignsBetween(0, 50);
    }

    @Test
    void shouldNotCutAnElectionShortForAPeerThatHasJustStarted() {
        timer.granted();
        timer.refused();
        assertCampaignsBetween(1250, 1750);
    }

    @Test
    void shouldNotCampaignBecauseItRejectedAPreVoteForItsLeader() {
        timer.leaderHeard(term);
        timer.refused();
        assertCampaignsBetween(1250, 1750);
    }

    @Test
    void shouldWaitForAnElectionOfALaterTermAlthoughItGrantedNoVote() {
        millisUntilCampaign();
        term++;
        timer.refused();
        assertCampaignsBetween(1250, 1750);
    }

    @RepeatedTest(10)
    void shouldCampaignWithinTwoTimeoutsOfTheLastHeartbeat() {
        for (int beats = 0; beats < 100; beats++) {
            timer.leaderHeard(term);
            assertNoCampaignFor(TIMEOUT.dividedBy(2), Role.FOLLOWER);
            assertTrue(timer.hearsLeader());
        }
        timer.leaderHeard(term);
        assertCampaignsBetween(1250, 1750);
        assertFalse(timer.hearsLeader());
    }

    @Test
    void shouldIgnoreADeposedLeader() {
        timer.leaderHeard(term);
        term++;
        assertFalse(timer.hearsLeader());
        timer.leaderHeard(term - 1);
        assertFalse(timer.hearsLeader());
    }

    @RepeatedTest(10)
    void shouldWaitOnlyBrieflyWhenTheLeaderDied() {
        timer.leaderHeard(term);
        timer.leaderDied();
        assertFalse(timer.hearsLeader(), "this peer's pre-vote is free");
        assertCampaignsBetween(50, 250);
    }

    /** Heartbeats that arrived during the pause have not been read yet. */
    @Test
    void shouldGiveTheLeaderTimeAfterAPauseOfItsOwn() {
        timer.leaderHeard(term);
        time.advance(TIMEOUT.multipliedBy(10));
        assertFalse(timer.poll(Role.FOLLOWER));
        assertCampaignsBetween(1250, 1750);
    }

    @Test
    void shouldGiveTheLeaderTimeAfterAnInstall() {
        time.advance(TIMEOUT.multipliedBy(10));
        timer.start();
        assertCampaignsBetween(1250, 1750);
    }

    @Test
    void shouldNotCampaignIfALeaderIsHeardWhileTheCampaignIsQueued() {
        time.advance(TIMEOUT);
        assertTrue(timer.poll(Role.FOLLOWER));
        timer.leaderHeard(term);
        assertFalse(timer.restartIfExpired());
    }

    @RepeatedTest(10)
    void shouldLetTheOthersGoFirstAfterItHasSteppedDown() {
        assertNoCampaignFor(TIMEOUT.multipliedBy(10), Role.LEADER);
        assertCampaignsBetween(2500, 3500);
    }

    @Test
    void shouldCampaignAgainIfAnElectionNeverCompletes() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertNoCampaignFor(TIMEOUT.multipliedBy(4), Role.CANDIDATE);
            time.advance(TIMEOUT.dividedBy(10));
            assertTrue(timer.poll(Role.CANDIDATE));
            assertTrue(timer.restartIfExpired());
        }
    }

    @Test
    void shouldNeverCampaignAsALearner() {
        assertNoCampaignFor(TIMEOUT.multipliedBy(10), Role.LISTENER);
    }

    @Test
    void shouldDoubleTheTimeForVotesWithEachTermWithoutALeader() {
        List<Long> seconds = new ArrayList<>();
        for (int i = 0; i < 7; i++, term++) {
            seconds.add(timer.voteTimeout().toSeconds());
        }
        assertEquals(List.of(2L, 2L, 4L, 8L, 16L, 16L, 16L), seconds);
        assertTrue(timer.voteTimeout().compareTo(ElectionTimer.ratisTimeout(TIMEOUT)) < 0);

        timer.leaderHeard(term);
        assertEquals(2, timer.voteTimeout().toSeconds());
    }

    @Test
    void shouldSpreadCampaignsFurtherOnlyAfterTermsWithoutALeader() {
        assertTrue(longestOfManyWaits() <= 1750, "failed pre-votes cause no backoff");
        term += 3;
        long longest = longestOfManyWaits();
        assertTrue(longest > 3250 && longest <= 5250, longest + " ms");
    }

    private long longestOfManyWaits() {
        return LongStream.generate(this::millisUntilCampaign).limit(100).max().orElseThrow();
    }
}
