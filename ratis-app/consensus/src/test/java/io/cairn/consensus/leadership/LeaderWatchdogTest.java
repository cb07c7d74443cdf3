package io.cairn.consensus.leadership;

import static io.cairn.consensus.leadership.ModelCluster.FOREVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.leadership.ModelCluster.Peer;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class LeaderWatchdogTest {
    /**
     * A faulty leader must be replaced within ten election timeouts. This limit leaves half of that time for a failed
     * transfer and an election.
     */
    private static final Duration HANDOVER_MAX = Duration.ofSeconds(5);

    private static final Duration LONG = Duration.ofMinutes(2);
    private static final int ENTRY_BYTES = 200_000;

    private ModelCluster cluster = new ModelCluster(3);

    enum Fault {
        HUNG_DISK(peer -> peer.sync = FOREVER),
        SLOW_DISK(peer -> peer.sync = Duration.ofMillis(700)),
        VERY_SLOW_DISK(peer -> peer.sync = Duration.ofSeconds(6)),
        STUCK_APPLY(peer -> peer.apply = FOREVER),
        SLOW_APPLY(peer -> peer.apply = Duration.ofSeconds(2)),
        THIN_LINK(peer -> peer.bytesPerSecond = 100_000),
        SMALL_FRAMES(peer -> peer.frameBytesMax = 1000),
        FIREWALL(peer -> peer.acceptsCalls = false);

        final Consumer<Peer> inject;

        Fault(Consumer<Peer> inject) {
            this.inject = inject;
        }
    }

    private void start() {
        cluster.all().forEach(Peer::startWatchdog);
    }

    private void startWriting() {
        start();
        cluster.write(ENTRY_BYTES, Duration.ZERO);
        assertStaysFor(Duration.ofMillis(3210));
    }

    private List<Long> transfers() {
        return cluster.leader.raft.transferred;
    }

    private void assertStaysFor(Duration time) {
        cluster.time.advance(time);
        assertEquals(List.of(), transfers());
    }

    /** Returns the successor, or null if the leader stepped down without one. */
    private Long awaitTransfer(Duration within) {
        long start = cluster.time.nanoTime();
        while (transfers().isEmpty()) {
            assertTrue(cluster.time.nanoTime() - start < within.toNanos(), "still the leader after " + within);
            cluster.time.advance(Duration.ofMillis(10));
        }
        return transfers().remove(0);
    }

    private void assertHandsOver() {
        assertTrue(awaitTransfer(HANDOVER_MAX) > 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldHandOverWhateverKeepsTheLeaderBehind(Fault fault) {
        for (int voters : List.of(3, 5)) {
            cluster = new ModelCluster(voters);
            startWriting();
            fault.inject.accept(cluster.leader);
            assertHandsOver();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStayIfAllPeersHaveTheSameFault(Fault fault) {
        startWriting();
        cluster.all().forEach(fault.inject);
        assertStaysFor(LONG);
    }

    @ParameterizedTest
    @EnumSource
    void shouldStayIfOneFollowerHasAFault(Fault fault) {
        startWriting();
        fault.inject.accept(cluster.peer(2));
        assertStaysFor(LONG);
    }

    /** Every majority then includes a peer that is as slow as the leader. */
    @ParameterizedTest
    @EnumSource
    void shouldStayIfNoMajorityIsFreeOfTheFault(Fault fault) {
        startWriting();
        fault.inject.accept(cluster.leader);
        fault.inject.accept(cluster.peer(2));
        assertStaysFor(LONG);
    }

    @Test
    void shouldStayIfItIsOnlyTwiceAsSlow() {
        startWriting();
        cluster.all().forEach(peer -> peer.sync = Duration.ofMillis(peer.id == 1 ? 1400 : 700));
        assertStaysFor(LONG);
    }

    @Test
    void shouldStayIfItIsMuchSlowerButStillFast() {
        startWriting();
        cluster.leader.sync = Duration.ofMillis(200);
        assertStaysFor(LONG);
    }

    @Test
    void shouldStayThroughOccasionalSlowSyncs() {
        startWriting();
        for (int i = 0; i < 20; i++) {
            cluster.leader.sync = Duration.ofSeconds(1);
            assertStaysFor(Duration.ofMillis(100));
            cluster.leader.sync = Duration.ofMillis(2);
            assertStaysFor(Duration.ofSeconds(3));
        }
    }

    @Test
    void shouldHandOverASlowDiskUnderFewWrites() {
        start();
        cluster.leader.sync = Duration.ofMillis(700);
        cluster.write(100, Duration.ofSeconds(2));
        assertTrue(awaitTransfer(Duration.ofSeconds(30)) > 1);
    }

    /** The leader's own probes then take as long as an entry does. */
    @Test
    void shouldHandOverIfItsLinkIsThinAndHasALongQueue() {
        start();
        cluster.write(16_000, Duration.ZERO);
        assertStaysFor(Duration.ofMillis(3210));
        cluster.leader.bytesPerSecond = 24_000;
        cluster.leader.delay = Duration.ofSeconds(1);
        assertTrue(awaitTransfer(HANDOVER_MAX.plusSeconds(1)) > 1);
    }

    /** Each estimate takes two seconds, so the leader cannot afford to wait for a second one. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldHandOverIfEvenItsSmallCallsWaitInTheQueueOfItsLink(int voters) {
        cluster = new ModelCluster(voters);
        start();
        assertStaysFor(Duration.ofMillis(3210));
        cluster.leader.delay = Duration.ofSeconds(2);
        assertTrue(awaitTransfer(HANDOVER_MAX) > 1);
    }

    /** The delay can affect both the request for an estimate and the ping that the follower sends in return. */
    @Test
    void shouldStayThroughOneShortDelayOfItsLink() {
        for (int startMillis = 3000; startMillis < 4200; startMillis += 100) {
            cluster = new ModelCluster(3);
            start();
            assertStaysFor(Duration.ofMillis(startMillis));
            cluster.leader.delay = Duration.ofMillis(300);
            assertStaysFor(Duration.ofMillis(500));
            cluster.leader.delay = Duration.ofMillis(2);
            assertStaysFor(Duration.ofSeconds(5));
        }
    }

    @Test
    void shouldStayWithDistantFollowersOfTheFirstVersion() {
        cluster.all().forEach(peer -> peer.delay = Duration.ofMillis(200));
        cluster.leader.startWatchdog();
        assertStaysFor(LONG);
    }

    /** The followers already have the large entries, so the entry size must not inflate their latency estimates. */
    @Test
    void shouldHandOverAHungDiskBetweenDistantPeersWithLargeEntries() {
        cluster.all().forEach(peer -> peer.delay = Duration.ofMillis(50));
        start();
        cluster.write(8 << 20, Duration.ZERO);
        assertStaysFor(Duration.ofSeconds(10));
        cluster.peer(2).proposalBytes = 8 << 20;
        cluster.leader.sync = FOREVER;
        assertHandsOver();
    }

    /** The leader has nothing pending, because the commands never reach it. */
    @Test
    void shouldHandOverIfTheCommandsOfOneFollowerCannotReachIt() {
        start();
        cluster.leader.frameBytesMax = 1000;
        assertStaysFor(LONG);
        cluster.peer(2).proposalBytes = 20_000;
        assertHandsOver();
    }

    @Test
    void shouldHandOverIfTheCommandsOfOneFollowerCannotReachItWhileTheOtherLags() {
        start();
        cluster.leader.frameBytesMax = 1000;
        cluster.peer(2).cutOff = true;
        assertStaysFor(Duration.ofSeconds(10));
        cluster.peer(3).proposalBytes = 20_000;
        assertEquals(3, awaitTransfer(HANDOVER_MAX.plusSeconds(1)));
    }

    @Test
    void shouldSendNoSamplesWhileNothingIsPending() {
        start();
        assertStaysFor(Duration.ofSeconds(100));
        assertTrue(cluster.peer(2).receivedBytes < 10_000, cluster.peer(2).receivedBytes + " bytes");
    }

    @Test
    void shouldNotInterruptASnapshotTransferBecauseItIsSlow() {
        startWriting();
        cluster.peer(2).cutOff = true;
        Fault.SLOW_DISK.inject.accept(cluster.leader);
        assertStaysFor(LONG);
    }

    @Test
    void shouldNotInterruptASnapshotTransferBecauseTheOtherFollowerPauses() {
        start();
        cluster.peer(2).cutOff = true;
        cluster.peer(3).paused = Duration.ofSeconds(3);
        assertStaysFor(LONG);
    }

    /** The follower that lags can never catch up from this leader. */
    @ParameterizedTest
    @EnumSource(names = {"HUNG_DISK", "STUCK_APPLY", "SMALL_FRAMES"})
    void shouldHandOverToTheFollowerThatIsUpToDateIfItIsStuckWhileTheOtherLags(Fault fault) {
        startWriting();
        cluster.leader.raft.commits.put(2L, 5L);
        fault.inject.accept(cluster.leader);
        cluster.time.advance(Duration.ofMillis(100));
        cluster.peer(2).last -= EstimateService.MISSING_ENTRIES_MAX + 1;
        assertEquals(3, awaitTransfer(HANDOVER_MAX));
    }

    @Test
    void shouldStayWhileItWaitsForFollowersThatAreCatchingUp() {
        cluster = new ModelCluster(5);
        startWriting();
        for (long id = 3; id <= 5; id++) {
            cluster.peer(id).cutOff = true;
            cluster.peer(id).sync = FOREVER;
        }
        assertStaysFor(LONG);
    }

    @Test
    void shouldHandOverToFollowersOfTheFirstVersion() {
        cluster.leader.startWatchdog();
        cluster.write(ENTRY_BYTES, Duration.ZERO);
        assertStaysFor(LONG);
        cluster.leader.sync = FOREVER;
        assertHandsOver();
    }

    @Test
    void shouldChooseTheSuccessorThatHasCommittedMost() {
        startWriting();
        cluster.leader.raft.commits.put(3L, 5L);
        cluster.leader.sync = FOREVER;
        assertEquals(3, awaitTransfer(HANDOVER_MAX));
    }

    @Test
    void shouldStepDownIfTheTransferFails() {
        startWriting();
        cluster.leader.raft.transfer = CompletableFuture.failedFuture(new IOException("not up to date"));
        cluster.leader.sync = FOREVER;
        assertHandsOver();
        assertEquals(Arrays.asList((Long) null), transfers());
    }

    /** The model never changes its leader. This simulates a load that slows down whichever peer leads. */
    @Test
    void shouldHandOverLessOftenIfThatDoesNotHelpButNotStayHung() {
        startWriting();
        Fault.SLOW_DISK.inject.accept(cluster.leader);
        cluster.time.advance(LONG);
        assertTrue(transfers().size() <= 6, transfers().size() + " transfers");

        transfers().clear();
        cluster.leader.sync = FOREVER;
        assertTrue(awaitTransfer(HANDOVER_MAX.plusSeconds(1)) > 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, true", "2, 1, false", "3, 1, true", "3, 2, false", "4, 2, false", "5, 2, true", "5, 3, false"})
    void shouldStepDownUnlessAMajorityResponds(int voters, int silent, boolean stays) {
        cluster = new ModelCluster(voters);
        for (long id = 2; id < 2 + silent; id++) {
            cluster.leader.raft.silentMillis.put(id, 2001L);
        }
        start();
        // A new leader has not received any responses yet.
        assertStaysFor(Duration.ofSeconds(2));
        if (stays) {
            assertStaysFor(LONG);
        } else {
            assertNull(awaitTransfer(Duration.ofMillis(200)));
        }
    }

    /** For example, the host of all peers was suspended. The followers were sent nothing that they could respond to. */
    @Test
    void shouldNotTakeAPauseOfItsOwnProcessForTheSilenceOfItsFollowers() {
        startWriting();
        cluster.time.pause(Duration.ofSeconds(3));
        cluster.leader.raft.silentMillis.putAll(Map.of(2L, 3000L, 3L, 3000L));
        assertStaysFor(Duration.ofMillis(1900));
        assertNull(awaitTransfer(Duration.ofMillis(300)), "they are still silent");
    }

    @Test
    void shouldStepDownWithoutAMajorityEvenIfItsProcessKeepsPausing() {
        startWriting();
        cluster.leader.raft.silentMillis.putAll(Map.of(2L, 3000L, 3L, 3000L));
        for (int pauses = 0; pauses < 10 && transfers().isEmpty(); pauses++) {
            cluster.time.pause(Duration.ofSeconds(1));
            cluster.time.advance(Duration.ofMillis(300));
        }
        assertEquals(Arrays.asList((Long) null), transfers());
    }

    @Test
    void shouldStepDownIfTheOldVotersOfAJointConfigurationAreSilent() {
        List<Participant> current = cluster.leader.raft.configuration.current();
        cluster.leader.raft.configuration = new Configuration(current, current.subList(0, 2));
        cluster.leader.raft.silentMillis.remove(2L);
        start();
        assertNull(awaitTransfer(HANDOVER_MAX));
    }

    /** The leader has nothing pending, because it has committed the entries with the other follower. */
    @ParameterizedTest
    @ValueSource(ints = {3, 10 * EstimateService.MISSING_ENTRIES_MAX})
    void shouldHandOverIfItsThinLinkKeepsAFollowerFromCatchingUp(int missing) {
        start();
        cluster.leader.bytesPerSecond = 8000;
        assertStaysFor(LONG);
        cluster.peer(2).last -= missing;
        assertTrue(awaitTransfer(HANDOVER_MAX.plusSeconds(2)) > 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10 * EstimateService.MISSING_ENTRIES_MAX})
    void shouldStayIfAFollowerCannotCatchUpBecauseOfItsOwnThinLink(int missing) {
        start();
        cluster.peer(2).bytesPerSecond = 8000;
        cluster.peer(2).last -= missing;
        assertStaysFor(LONG);
    }

    /** An idle leader polls once per second, so it detects unresponsive followers late. */
    @Test
    void shouldCountAShortSilenceInFull() {
        cluster.leader.raft.silentMillis.putAll(Map.of(2L, 1100L, 3L, 1100L));
        start();
        assertStaysFor(Duration.ofMillis(100));
        cluster.leader.raft.silentMillis.putAll(Map.of(2L, 3000L, 3L, 3000L));
        assertStaysFor(Duration.ofMillis(800));
        assertNull(awaitTransfer(Duration.ofMillis(300)));
    }
}
