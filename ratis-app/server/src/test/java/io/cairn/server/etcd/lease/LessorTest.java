package io.cairn.server.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.UnavailableException;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.offline.StoreImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LessorTest {
    private static final Alarm CORRUPT = new Alarm(1, Alarm.Type.CORRUPT, false);

    @TempDir
    Path directory;

    private LessorFixture run;

    @BeforeEach
    void open() throws Exception {
        run = new LessorFixture(directory);
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), run.stops);
        run.close();
    }

    @Test
    void shouldRevokeALeaseExactlyAtItsDeadline() {
        run.lead(1).grant(7, 10);
        run.poll();
        run.time.advance(Duration.ofMillis(9_999));
        assertEquals(List.of(), run.poll());
        run.time.advance(Duration.ofMillis(1));
        assertEquals(List.of(7L), run.poll());
        run.seconds(100);
        assertEquals(List.of(7L), run.poll(), "proposed once");
        run.commitProposed();
        assertEquals(List.of(), run.leases());
        assertEquals(List.of(), run.poll());
    }

    @Test
    void shouldLetNoLeaseExpireUntilAMigrationEnds() throws Exception {
        importForMigration();
        run.lead(1).grant(7, 10);
        run.seconds(60);
        assertEquals(10, run.renew(7), "late, but not too late");
        run.seconds(60);
        assertEquals(List.of(), run.poll());
        run.apply(new LeaseRevoke(Lease.MIGRATION.id()));
        run.seconds(10);
        assertEquals(List.of(7L), run.poll());
    }

    @Test
    void shouldResumeExpiryWhenAMigrationTimesOut() throws Exception {
        importForMigration();
        run.lead(1).grant(7, 10);
        run.seconds(Lease.MIGRATION.ttlSeconds() + LessorFixture.EXTENSION_SECONDS);
        assertEquals(List.of(Lease.MIGRATION.id()), run.poll());
        run.commitProposed();
        run.seconds(10);
        assertEquals(List.of(7L), run.poll());
    }

    @Test
    void shouldLetNoClientBeginAMigration() {
        run.lead(1).grant(Lease.MIGRATION.id(), Lease.MIGRATION.ttlSeconds());
        run.grant(7, 10);
        run.seconds(10);
        assertEquals(List.of(7L), run.poll());
    }

    private void importForMigration() throws IOException {
        run.close();
        Path imported = directory.resolve("imported");
        try (StoreImport store = StoreImport.into(imported)) {
            store.beginMigration();
            store.finish(-1);
        }
        run = new LessorFixture(imported);
    }

    /** An expiry is rejected, for example, while a CORRUPT alarm is active. */
    @Test
    void shouldRetryARejectedExpiry() {
        run.lead(1).grant(7, 10);
        run.apply(new SetAlarm(CORRUPT, true));
        run.seconds(10);
        assertEquals(List.of(7L), run.poll());
        run.commitProposed();
        assertEquals(List.of(7L), run.leases());
        run.apply(new SetAlarm(CORRUPT, false));
        run.poll();
        run.time.advance(Duration.ofMillis(LeaseLimits.BACKOFF_MAX.toMillis()));
        assertEquals(List.of(7L), run.poll());
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldContinueAnExpiryThatSpansSeveralEntries() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        run.poll();
        run.proposed.remove().outcome().complete(new Outcome.Revoking(5, 7));
        assertEquals(List.of(), run.poll(), "after a pause");
        run.seconds(1);
        assertEquals(List.of(7L), run.poll(), "proposed again");
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldGrantFullTtlPlusExtensionOnBecomingLeader() {
        run.grant(7, 10);
        run.seconds(60);
        run.lead(2);
        run.seconds(10);
        assertEquals(List.of(), run.poll());
        run.seconds(LessorFixture.EXTENSION_SECONDS);
        assertEquals(List.of(7L), run.poll());
        assertEquals(2, run.proposed.peek().command().term());
    }

    @Test
    void shouldTrackNoLeasesAsAFollower() {
        run.grant(7, 10);
        run.seconds(60);
        assertEquals(List.of(), run.poll());
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                assertThrows(UnavailableException.class, () -> run.renew(7)).reason());
        run.lead(2);
        run.follow(3);
        run.seconds(60);
        assertEquals(List.of(), run.poll());
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                assertThrows(UnavailableException.class, () -> run.renew(7)).reason());
    }

    @Test
    void shouldResetDeadlinesInEachTermAsLeader() {
        run.lead(1).grant(7, 10);
        run.seconds(8);
        run.lead(3);
        run.seconds(8);
        assertEquals(List.of(), run.poll());
        run.seconds(3);
        assertEquals(List.of(7L), run.poll());
    }

    @Test
    void shouldUseRemainingTtlsFromThePreviousLeader() {
        run.grant(7, 10);
        run.grant(8, 10);
        run.grant(9, 10);
        run.termBefore = 4;
        run.lead(6);
        LessorFixture.HandoverRequest handovers = run.handovers.remove();
        assertEquals(4, handovers.term());
        assertEquals(3, handovers.leases().size());
        run.renew(8);
        handovers
                .results()
                .accept(
                        handovers.leases(),
                        handovers.leases().stream()
                                .map(l -> l.id() == 9 ? -1L : 3000)
                                .toList());
        run.seconds(2);
        assertEquals(List.of(), run.poll());
        run.seconds(1);
        assertEquals(List.of(7L), run.poll(), "8 was renewed here, of 9 nothing is known");
        run.seconds(8);
        assertEquals(List.of(7L, 8L, 9L), run.poll().stream().sorted().toList());
        assertEquals(0, run.handovers.size(), "once");
    }

    /** The client may have been unable to renew the lease during the leader change. */
    @Test
    void shouldExtendAnAlmostExpiredLeaseAfterAHandover() {
        run.grant(7, 10);
        run.termBefore = 4;
        run.lead(6);
        LessorFixture.HandoverRequest handovers = run.handovers.remove();
        handovers.results().accept(handovers.leases(), List.of(0L));
        assertEquals(List.of(), run.poll());
        run.seconds(LessorFixture.EXTENSION_SECONDS);
        assertEquals(List.of(7L), run.poll());
    }

    /** No lease can be renewed while there is no leader. */
    @Test
    void shouldHandOverTtlsAsOfTheEndOfItsTerm() {
        run.lead(4).grant(7, 10);
        run.grant(8, 10);
        run.seconds(3);
        run.renew(8);
        run.seconds(1);
        run.follow(5);
        run.poll();
        run.seconds(100);
        long granted = run.granted(7);
        assertEquals(List.of(6_000L, 9_000L), run.lessor.handOver(4, List.of(7L, 8L), List.of(granted, granted + 1)));
        assertEquals(List.of(-1L, -1L), run.lessor.handOver(4, List.of(7L, 9L), List.of(granted + 1, granted)));
        assertNull(run.lessor.handOver(5, List.of(7L), List.of(granted)), "did not lead");
        assertNull(run.lessor.handOver(0, List.of(7L), List.of(granted)));

        run.termBefore = 4;
        run.lead(6);
        assertEquals(0, run.handovers.size(), "it knows by itself");
        run.seconds(6);
        assertEquals(List.of(7L), run.poll());
    }

    /** The proposer resends a batch after a leader change; by then the new leader has renewed the lease. */
    @Test
    void shouldIgnoreALateExpiryFromAnOldTerm() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        assertEquals(List.of(7L), run.poll());
        run.lead(2);
        assertEquals(10, run.renew(7));
        run.commitProposed();
        assertEquals(List.of(7L), run.leases());
        run.seconds(9);
        assertEquals(List.of(), run.poll());
        run.seconds(1);
        assertEquals(List.of(7L), run.poll());
    }

    @Test
    void shouldRenewFromTheTimeOfTheRequest() {
        run.lead(1).grant(7, 10);
        run.seconds(9);
        assertEquals(10, run.renew(7));
        run.seconds(9);
        assertEquals(List.of(), run.poll());
        run.seconds(1);
        assertEquals(List.of(7L), run.poll());
    }

    @Test
    void shouldAcknowledgeARenewalOnlyAfterConfirmingLeadership() {
        run.lead(1).grant(7, 10);
        CompletableFuture<List<Long>> renewed = run.lessor.renew(List.of(7L));
        assertFalse(renewed.isDone());
        run.confirm();
        assertEquals(List.of(10L), renewed.join());

        CompletableFuture<List<Long>> late = run.lessor.renew(List.of(7L));
        run.follow(2);
        run.confirm();
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, LessorFixture.reason(late));
    }

    @Test
    void shouldFindALeaseGrantedDuringTheBarrier() {
        run.lead(1);
        CompletableFuture<List<Long>> renewed = run.lessor.renew(List.of(6L, 7L));
        run.grant(7, 10);
        run.confirm();
        assertFalse(renewed.isDone(), "leadership was not confirmed since");
        run.confirm();
        assertEquals(List.of(LeaseSchedule.UNKNOWN, 10L), renewed.join());
        assertTrue(run.barriers.isEmpty());
    }

    /** A follower may acknowledge a revocation to its client before the leader has applied that revocation. */
    @Test
    void shouldNotRenewALeaseWhoseRevocationTheBarrierReveals() {
        run.lead(1).grant(7, 10);
        run.grant(8, 10);
        CompletableFuture<List<Long>> renewed = run.lessor.renew(List.of(7L, 8L));

        run.apply(new LeaseRevoke(7));
        run.confirm();

        assertEquals(List.of(LeaseSchedule.UNKNOWN, 10L), renewed.join());
    }

    @Test
    void shouldNeverRenewAnExpiredLease() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7), "run out, not yet noticed");
        run.poll();
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7));
        run.failProposed();
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7), "the proposal may still be in the log");
        run.seconds(1);
        assertEquals(List.of(7L), run.poll());
        run.commitProposed();
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(7));
    }

    @Test
    void shouldRetryExpiriesWithExponentialBackoff() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        long pause = LeaseLimits.BACKOFF_MIN.toMillis();
        for (int attempt = 0; attempt < 8; attempt++) {
            assertEquals(List.of(7L), run.poll());
            run.failProposed();
            assertEquals(List.of(), run.poll());
            run.time.advance(Duration.ofMillis(pause - 1));
            assertEquals(List.of(), run.poll());
            run.time.advance(Duration.ofMillis(1));
            pause = Math.min(2 * pause, LeaseLimits.BACKOFF_MAX.toMillis());
        }
    }

    @Test
    void shouldBoundExpiriesInFlight() {
        run.lead(1);
        for (long id = 1; id <= 2500; id++) {
            run.grant(id, 10);
        }
        run.seconds(10);
        assertEquals(LeaseLimits.EXPIRING_MAX, run.poll().size());
        assertEquals(LeaseLimits.EXPIRING_MAX, run.poll().size());
        run.commitProposed();
        assertEquals(LeaseLimits.EXPIRING_MAX, run.poll().size());
        run.commitProposed();
        assertEquals(500, run.poll().size());
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldTrackOnlyTheNewLeaseWhenARevokedIdIsReused() {
        run.lead(1).grant(7, 10);
        run.seconds(9);
        run.apply(new LeaseRevoke(7), new LeaseGrant(7, 10));
        run.seconds(9);
        assertEquals(List.of(), run.poll());
        run.apply(new LeaseRevoke(7));
        run.seconds(9);
        assertEquals(List.of(), run.poll());
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(7));
    }

    @Test
    void shouldTrackLeasesGrantedWhileLoading() {
        run.grant(6, 10);
        run.whenViewed = () -> run.apply(new LeaseRevoke(6), new LeaseGrant(7, 10));
        run.lead(1);
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(6));
        assertEquals(10, run.renew(7));
    }

    @Test
    void shouldReportZeroSecondsForAnOverdueLease() {
        run.lead(1).grant(7, 10);
        run.grant(8, 9);
        run.time.advance(Duration.ofMillis(10_001));
        CompletableFuture<Lessor.TimesToLive> left = run.lessor.left(List.of(7L, 8L));
        run.confirm();
        LeaseSchedule.Left zero = new LeaseSchedule.Left(true, 0);
        assertEquals(List.of(zero, zero), left.join().left());
    }

    @Test
    void shouldRoundTheRemainingTtlDown() {
        run.lead(1).grant(7, 10);
        run.poll();
        run.time.advance(Duration.ofMillis(2_001));
        CompletableFuture<Lessor.TimesToLive> left = run.lessor.left(List.of(7L, 8L));
        assertFalse(left.isDone());
        run.confirm();
        assertEquals(
                List.of(new LeaseSchedule.Left(true, 7), new LeaseSchedule.Left(false, 0)),
                left.join().left());
        CompletableFuture<Lessor.TimesToLive> late = run.lessor.left(List.of(7L));
        run.follow(2);
        run.confirm();
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, LessorFixture.reason(late));
    }
}
