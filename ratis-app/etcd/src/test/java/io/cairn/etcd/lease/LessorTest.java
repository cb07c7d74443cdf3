package io.cairn.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.UnavailableException;
import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.Lease;
import io.cairn.statemachine.command.ClusterCommand.SetAlarm;
import io.cairn.statemachine.command.Command.LeaseGrant;
import io.cairn.statemachine.command.Command.LeaseRevoke;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.StoreImport;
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

    private KeeperRun run;

    @BeforeEach
    void open() throws Exception {
        run = new KeeperRun(directory);
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), run.stops);
        run.close();
    }

    @Test
    void shouldRevokeALeaseWhenItsTimeIsOverAndNotBefore() {
        run.lead(1).grant(7, 10);
        run.round();
        run.time.advance(Duration.ofMillis(9_999));
        assertEquals(List.of(), run.round());
        run.time.advance(Duration.ofMillis(1));
        assertEquals(List.of(7L), run.round());
        run.seconds(100);
        assertEquals(List.of(7L), run.round(), "proposed once");
        run.commitProposed();
        assertEquals(List.of(), run.leases());
        assertEquals(List.of(), run.round());
    }

    @Test
    void shouldLetNoLeaseExpireUntilAMigrationEnds() throws Exception {
        importForMigration();
        run.lead(1).grant(7, 10);
        run.seconds(60);
        assertEquals(10, run.renew(7), "late, but not too late");
        run.seconds(60);
        assertEquals(List.of(), run.round());
        run.apply(new LeaseRevoke(Lease.MIGRATION.id()));
        run.seconds(10);
        assertEquals(List.of(7L), run.round());
    }

    @Test
    void shouldNotWaitForEverForAMigration() throws Exception {
        importForMigration();
        run.lead(1).grant(7, 10);
        run.seconds(Lease.MIGRATION.ttlSeconds() + KeeperRun.EXTENSION_SECONDS);
        assertEquals(List.of(Lease.MIGRATION.id()), run.round());
        run.commitProposed();
        run.seconds(10);
        assertEquals(List.of(7L), run.round());
    }

    @Test
    void shouldLetNoClientBeginAMigration() {
        run.lead(1).grant(Lease.MIGRATION.id(), Lease.MIGRATION.ttlSeconds());
        run.grant(7, 10);
        run.seconds(10);
        assertEquals(List.of(7L), run.round());
    }

    private void importForMigration() throws IOException {
        run.close();
        Path imported = directory.resolve("imported");
        try (StoreImport store = StoreImport.into(imported)) {
            store.beginMigration();
            store.finish(-1);
        }
        run = new KeeperRun(imported);
    }

    /** For example, while a corruption alarm is active. */
    @Test
    void shouldTryAgainWhenItsEndWasRefused() {
        run.lead(1).grant(7, 10);
        run.apply(new SetAlarm(CORRUPT, true));
        run.seconds(10);
        assertEquals(List.of(7L), run.round());
        run.commitProposed();
        assertEquals(List.of(7L), run.leases());
        run.apply(new SetAlarm(CORRUPT, false));
        run.round();
        run.time.advance(Duration.ofMillis(LeaseLimits.RETRY_MOST.toMillis()));
        assertEquals(List.of(7L), run.round());
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldGoOnWithALeaseWhoseKeysWereTooManyForOneEntry() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        run.round();
        run.proposed.remove().outcome().complete(new Outcome.Revoking(5, 7));
        assertEquals(List.of(), run.round(), "after a pause");
        run.seconds(1);
        assertEquals(List.of(7L), run.round(), "proposed again");
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldGiveFullTimeAndMoreWhenItBeginsToLead() {
        run.grant(7, 10);
        run.seconds(60);
        run.lead(2);
        run.seconds(10);
        assertEquals(List.of(), run.round());
        run.seconds(KeeperRun.EXTENSION_SECONDS);
        assertEquals(List.of(7L), run.round());
        assertEquals(2, run.proposed.peek().command().term());
    }

    @Test
    void shouldKeepNothingWhileItDoesNotLead() {
        run.grant(7, 10);
        run.seconds(60);
        assertEquals(List.of(), run.round());
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                assertThrows(UnavailableException.class, () -> run.renew(7)).reason());
        run.lead(2);
        run.follow(3);
        run.seconds(60);
        assertEquals(List.of(), run.round());
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                assertThrows(UnavailableException.class, () -> run.renew(7)).reason());
    }

    @Test
    void shouldBeginAnewInEveryTermThatItLeads() {
        run.lead(1).grant(7, 10);
        run.seconds(8);
        run.lead(3);
        run.seconds(8);
        assertEquals(List.of(), run.round());
        run.seconds(3);
        assertEquals(List.of(7L), run.round());
    }

    @Test
    void shouldGoOnWithWhatWasLeftAtTheLeaderBefore() {
        run.grant(7, 10);
        run.grant(8, 10);
        run.grant(9, 10);
        run.termBefore = 4;
        run.lead(6);
        KeeperRun.Asked asked = run.asked.remove();
        assertEquals(4, asked.term());
        assertEquals(3, asked.leases().size());
        run.renew(8);
        asked.answers()
                .accept(
                        asked.leases(),
                        asked.leases().stream()
                                .map(l -> l.id() == 9 ? -1L : 3000)
                                .toList());
        run.seconds(2);
        assertEquals(List.of(), run.round());
        run.seconds(1);
        assertEquals(List.of(7L), run.round(), "8 was renewed here, of 9 nothing is known");
        run.seconds(8);
        assertEquals(List.of(7L, 8L, 9L), run.round().stream().sorted().toList());
        assertEquals(0, run.asked.size(), "once");
    }

    /** Its client may have been unable to renew it during the leader change. */
    @Test
    void shouldLeaveTimeToRenewWhatWasAboutToEnd() {
        run.grant(7, 10);
        run.termBefore = 4;
        run.lead(6);
        KeeperRun.Asked asked = run.asked.remove();
        asked.answers().accept(asked.leases(), List.of(0L));
        assertEquals(List.of(), run.round());
        run.seconds(KeeperRun.EXTENSION_SECONDS);
        assertEquals(List.of(7L), run.round());
    }

    /** No lease can be renewed while there is no leader. */
    @Test
    void shouldHandOverWhatWasLeftWhenItsTermEnded() {
        run.lead(4).grant(7, 10);
        run.grant(8, 10);
        run.seconds(3);
        run.renew(8);
        run.seconds(1);
        run.follow(5);
        run.round();
        run.seconds(100);
        long granted = run.granted(7);
        assertEquals(List.of(6_000L, 9_000L), run.keeper.handOver(4, List.of(7L, 8L), List.of(granted, granted + 1)));
        assertEquals(List.of(-1L, -1L), run.keeper.handOver(4, List.of(7L, 9L), List.of(granted + 1, granted)));
        assertNull(run.keeper.handOver(5, List.of(7L), List.of(granted)), "did not lead");
        assertNull(run.keeper.handOver(0, List.of(7L), List.of(granted)));

        run.termBefore = 4;
        run.lead(6);
        assertEquals(0, run.asked.size(), "it knows by itself");
        run.seconds(6);
        assertEquals(List.of(7L), run.round());
    }

    /** The proposer resends a batch after a leader change; by then the new leader has renewed the lease. */
    @Test
    void shouldNotHaveALateExpiryOfAnOldTermDoHarm() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        assertEquals(List.of(7L), run.round());
        run.lead(2);
        assertEquals(10, run.renew(7));
        run.commitProposed();
        assertEquals(List.of(7L), run.leases());
        run.seconds(9);
        assertEquals(List.of(), run.round());
        run.seconds(1);
        assertEquals(List.of(7L), run.round());
    }

    @Test
    void shouldRenewFromTheMomentOfTheQuestion() {
        run.lead(1).grant(7, 10);
        run.seconds(9);
        assertEquals(10, run.renew(7));
        run.seconds(9);
        assertEquals(List.of(), run.round());
        run.seconds(1);
        assertEquals(List.of(7L), run.round());
    }

    @Test
    void shouldAnswerARenewalOnlyWhenLeadershipWasConfirmedAfterIt() {
        run.lead(1).grant(7, 10);
        CompletableFuture<List<Long>> renewed = run.keeper.renew(List.of(7L));
        assertFalse(renewed.isDone());
        run.confirm();
        assertEquals(List.of(10L), renewed.join());

        CompletableFuture<List<Long>> late = run.keeper.renew(List.of(7L));
        run.follow(2);
        run.confirm();
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, KeeperRun.reason(late));
    }

    @Test
    void shouldFindALeaseThatWasGrantedWhileItAsked() {
        run.lead(1);
        CompletableFuture<List<Long>> renewed = run.keeper.renew(List.of(6L, 7L));
        run.grant(7, 10);
        run.confirm();
        assertFalse(renewed.isDone(), "leadership was not confirmed since");
        run.confirm();
        assertEquals(List.of(LeaseSchedule.UNKNOWN, 10L), renewed.join());
        assertTrue(run.barriers.isEmpty());
    }

    @Test
    void shouldNeverRenewWhatHasRunOut() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7), "run out, not yet noticed");
        run.round();
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7));
        run.failProposed();
        assertEquals(LeaseSchedule.EXPIRING, run.renew(7), "the proposal may still be in the log");
        run.seconds(1);
        assertEquals(List.of(7L), run.round());
        run.commitProposed();
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(7));
    }

    @Test
    void shouldProposeAgainWithGrowingPauses() {
        run.lead(1).grant(7, 10);
        run.seconds(10);
        long pause = LeaseLimits.RETRY_FIRST.toMillis();
        for (int attempt = 0; attempt < 8; attempt++) {
            assertEquals(List.of(7L), run.round());
            run.failProposed();
            assertEquals(List.of(), run.round());
            run.time.advance(Duration.ofMillis(pause - 1));
            assertEquals(List.of(), run.round());
            run.time.advance(Duration.ofMillis(1));
            pause = Math.min(2 * pause, LeaseLimits.RETRY_MOST.toMillis());
        }
    }

    @Test
    void shouldBoundWhatIsUnderWay() {
        run.lead(1);
        for (long id = 1; id <= 2500; id++) {
            run.grant(id, 10);
        }
        run.seconds(10);
        assertEquals(LeaseLimits.EXPIRING_MAX, run.round().size());
        assertEquals(LeaseLimits.EXPIRING_MAX, run.round().size());
        run.commitProposed();
        assertEquals(LeaseLimits.EXPIRING_MAX, run.round().size());
        run.commitProposed();
        assertEquals(500, run.round().size());
        run.commitProposed();
        assertEquals(List.of(), run.leases());
    }

    @Test
    void shouldForgetWhatAClientRevokedAndTakeTheLaterLeaseOfThatId() {
        run.lead(1).grant(7, 10);
        run.seconds(9);
        run.apply(new LeaseRevoke(7), new LeaseGrant(7, 10));
        run.seconds(9);
        assertEquals(List.of(), run.round());
        run.apply(new LeaseRevoke(7));
        run.seconds(9);
        assertEquals(List.of(), run.round());
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(7));
    }

    @Test
    void shouldMissNothingThatIsGrantedWhileItBegins() {
        run.grant(6, 10);
        run.whenViewed = () -> run.apply(new LeaseRevoke(6), new LeaseGrant(7, 10));
        run.lead(1);
        assertEquals(LeaseSchedule.UNKNOWN, run.renew(6));
        assertEquals(10, run.renew(7));
    }

    @Test
    void shouldTellTheWholeSecondsLeft() {
        run.lead(1).grant(7, 10);
        run.round();
        run.time.advance(Duration.ofMillis(2_001));
        CompletableFuture<Lessor.Answer> left = run.keeper.left(List.of(7L, 8L));
        assertFalse(left.isDone());
        run.confirm();
        assertEquals(
                List.of(new LeaseSchedule.Left(true, 7), new LeaseSchedule.Left(false, 0)),
                left.join().left());
        CompletableFuture<Lessor.Answer> late = run.keeper.left(List.of(7L));
        run.follow(2);
        run.confirm();
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, KeeperRun.reason(late));
    }
}
