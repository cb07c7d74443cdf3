package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.cluster.SetSpare;
import io.cairn.store.cluster.SetVacancy;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer 1 is the leader, and 4 is a spare. */
class SpareTakeoverTest {
    private static final Participant N1 = new Participant(1, "h:1", true);
    private static final Participant N2 = new Participant(2, "h:2", true);
    private static final Participant N3 = new Participant(3, "h:3", true);
    private static final Participant SPARE = new Participant(4, "h:4", false);
    private static final Participant PROMOTED = new Participant(4, "h:4", true);
    private static final long AFTER_MILLIS = 60_000;
    private static final Duration TICK = Duration.ofMillis(100);

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private AppliedEntries entries;
    private final SimulatedTime time = new SimulatedTime();
    private ScriptedHealth health;
    private long sequence;
    private Runnable beforeProposal = () -> {};

    @BeforeEach
    void lead() throws IOException {
        entries = new AppliedEntries(directory);
        raft.ready = true;
        raft.leader = 1;
        raft.reconfigures = true;
        have(N1, N2, N3, SPARE);
        for (long id = 1; id <= 4; id++) {
            raft.silentMillis.put(id, 0L);
            apply(new PublishMember(id, "n" + id, List.of("http://h:" + id), List.of()));
        }
        apply(new SetSpare(4, AFTER_MILLIS));
        PeerCalls calls = ScriptedHealth.respondingMembers();
        health = new ScriptedHealth(raft, calls, entries.store()::cluster, time);
        Proposals proposals = (sent, requester) -> {
            beforeProposal.run();
            return apply(sent.command());
        };
        var service = new MemberService(new MemberChangeExecutor(
                raft, health.check, entries.store()::cluster, proposals, calls, 1, time.newScheduler()));
        var policy = new TakeoverPolicy();
        time.newScheduler()
                .every(TICK, () -> policy.decide(health.monitor.observe()).ifPresent(service::start));
    }

    @AfterEach
    void close() {
        entries.close();
    }

    private void have(Participant... participants) {
        raft.configuration = new Configuration(List.of(participants), List.of());
        entries.store().applyConfiguration(entries.next(), raft.configuration);
    }

    private CompletableFuture<Outcome> apply(Command command) {
        Batch batch = new Batch(1, 1, 1, ++sequence, List.of(Envelope.of(command)));
        BatchResult.Executed applied = (BatchResult.Executed) entries.store().apply(entries.next(), batch);
        return CompletableFuture.completedFuture(applied.outcomes().get(0));
    }

    private void down(long id) {
        raft.replication.put(id, ReplicationState.UNREACHABLE);
    }

    private void pass(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    private void assertNoTakeover() {
        pass(2 * AFTER_MILLIS);
        assertEquals(List.of(), raft.reconfigured);
        assertEquals(0, entries.store().cluster().spareTable().vacancy());
    }

    @Test
    void shouldRemoveTheVoterAndThenPromoteTheSpare() {
        down(3);
        pass(AFTER_MILLIS);
        assertEquals(List.of(), raft.reconfigured);

        pass(200);
        assertEquals(List.of(List.of(N1, N2, SPARE), List.of(N1, N2, PROMOTED)), raft.reconfigured);
    }

    @Test
    void shouldNotReplaceARecoveredVoterAtItsFirstMissedHeartbeat() {
        apply(new SetMaintenance(4, true));
        down(3);
        assertNoTakeover();
        raft.replication.remove(3L);
        apply(new SetMaintenance(4, false));
        pass(10_000);

        down(3);
        pass(29_000);
        assertEquals(List.of(), raft.reconfigured);
        pass(2000);
        assertEquals(List.of(N1, N2, PROMOTED), raft.configuration.current());
    }

    @Test
    void shouldReplaceAVoterThatIsRestartedQuicklyAfterEachCrash() {
        for (int crash = 0; crash <= AFTER_MILLIS / 5000; crash++) {
            down(3);
            pass(5000);
            raft.replication.remove(3L);
            pass(3000);
        }
        assertEquals(List.of(N1, N2, PROMOTED), raft.configuration.current());
    }

    @Test
    void shouldLeaveAVoterUnderMaintenanceAlone() {
        apply(new SetMaintenance(3, true));
        down(3);
        assertNoTakeover();
    }

    @Test
    void shouldNotUseASpareUnderMaintenance() {
        apply(new SetMaintenance(4, true));
        down(3);
        assertNoTakeover();
    }

    @ParameterizedTest
    @EnumSource(value = ReplicationState.class, names = "IN_SYNC", mode = EnumSource.Mode.EXCLUDE)
    void shouldRequireAHealthyMajorityAndAHealthySpare(ReplicationState state) {
        down(3);
        raft.replication.put(2L, state);
        assertNoTakeover();
        raft.replication.remove(2L);
        raft.replication.put(4L, state);
        assertNoTakeover();
    }

    @ParameterizedTest
    @ValueSource(strings = {"h:3", "g:3"})
    void shouldWaitForAVoterThatRejoinsWithANewDiskUntilThatPeerIsDownToo(String address) {
        have(N1, N2, N3, SPARE, new Participant(33, address, false));
        down(3);
        raft.replication.put(33L, ReplicationState.NEEDS_SNAPSHOT);
        assertNoTakeover();

        down(33);
        pass(AFTER_MILLIS);
        assertEquals(List.of(), raft.reconfigured);
        pass(200);
        assertEquals(List.of(N1, N2, PROMOTED), raft.configuration.current());
    }

    @Test
    void shouldHonorAMarkThatIsCommittedJustBeforeTheVacancy() {
        down(3);
        beforeProposal = () -> apply(new SetMaintenance(4, true));
        assertNoTakeover();
    }

    @Test
    void shouldFinishTheTakeoverOfAnEarlierLeader() {
        apply(new SetVacancy(3));
        have(N1, N2, SPARE);
        pass(1000);
        assertEquals(List.of(List.of(N1, N2, PROMOTED)), raft.reconfigured);
    }

    @Test
    void shouldAbandonATakeoverIfTheVoterReturnsBeforeItsRemoval() {
        apply(new SetVacancy(3));
        assertNoTakeover();
    }

    @Test
    void shouldFillAVacancyOnceAlthoughThePromotionIsNotAppliedYet() {
        Participant second = new Participant(5, "h:5", false);
        apply(new SetVacancy(3));
        have(N1, N2, SPARE, second);
        raft.silentMillis.put(5L, 0L);
        apply(new PublishMember(5, "n5", List.of("http://h:5"), List.of()));
        apply(new SetSpare(5, AFTER_MILLIS));
        pass(1000);
        pass(1000);
        assertEquals(List.of(List.of(N1, N2, PROMOTED, second)), raft.reconfigured);
    }
}
