package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Requester;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.JoinRequest;
import io.cairn.protocol.JoinRequest.Step;
import io.cairn.protocol.JoinResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.batch.Entry;
import io.cairn.store.cluster.AddMember;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/** n1 is the leader; n3 was lost and rejoins with id 33. */
class JoinServiceTest {
    private static final Participant N1 = new Participant(1, "h:1", true);
    private static final Participant N2 = new Participant(2, "h:2", true);
    private static final Participant N3 = new Participant(3, "h:3", true);
    private static final long NEW = 33;
    private static final long PLACE = 44;
    private static final Participant LEARNER = new Participant(PLACE, "h:4", false);

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private long sequence = 1;
    private AppliedEntries entries;
    private ScriptedHealth health;
    private JoinService service;

    @BeforeEach
    void lead() throws IOException {
        entries = new AppliedEntries(directory);
        entries.configuration(List.of(N1, N2, N3));
        List<PublishMember> names = List.of(named(1, "n1"), named(2, "n2"), named(3, "n3"));
        entries.applier()
                .apply(
                        entries.next(),
                        new Entry(
                                0,
                                List.of(new Batch(
                                        2,
                                        1,
                                        1,
                                        1,
                                        List.copyOf(names).stream()
                                                .map(Envelope::of)
                                                .toList()))),
                        1);
        raft.ready = true;
        raft.leader = 1;
        for (long id : List.of(2L, NEW, PLACE)) {
            raft.replication.put(id, ReplicationState.IN_SYNC);
        }
        raft.configuration = new Configuration(List.of(N1, N2, N3), List.of());
        health = new ScriptedHealth(
                raft, ScriptedHealth.respondingMembers(), entries.store()::cluster, new SimulatedTime());
        service = new JoinService(
                raft,
                health.check,
                health.monitor::current,
                entries.store(),
                (sent, requester) -> apply(sent.command(), requester),
                ScriptedHealth.LIMITS,
                () -> false);
        health.run(ScriptedHealth.LIMITS.gone());
    }

    /** Applies the command as the leader's proposer would, but immediately. */
    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        assertTrue(requester.isCluster(), "must not wait behind clients");
        Batch batch = new Batch(2, 1, 1, ++sequence, List.of(Envelope.of(command)));
        BatchResult.Executed applied = (BatchResult.Executed) entries.store().apply(entries.next(), batch);
        return CompletableFuture.completedFuture(applied.outcomes().get(0));
    }

    @AfterEach
    void close() {
        entries.close();
    }

    private static PublishMember named(long id, String name) {
        return new PublishMember(id, name, List.of("http://h:" + id), List.of());
    }

    private static PeerRequest request(String name, long id, String url, Step step) {
        InitialMember me = InitialMember.newBuilder()
                .setName(name)
                .setId(id)
                .setPeerUrl(url)
                .build();
        return PeerRequest.newBuilder()
                .setTarget(1)
                .setSender(id)
                .setJoin(JoinRequest.newBuilder()
                        .setClusterVersion(ClusterVersion.latest())
                        .setMe(me)
                        .setStep(step))
                .build();
    }

    private PeerResponse.Builder handle(PeerRequest request) {
        return health.await(service.handle(request));
    }

    private void join(Step step) {
        handle(request("n3", NEW, "h:3", step));
    }

    private Refusal.Reason refusal(PeerRequest request) {
        Refusal.Reason reason =
                assertThrows(PeerRefusalException.class, () -> handle(request)).reason();
        assertEquals(List.of(), raft.reconfigured);
        return reason;
    }

    @Test
    void shouldTurnAwayABuildBelowTheClusterVersion() {
        PeerRequest.Builder older = request("n3", NEW, "h:3", Step.LISTEN).toBuilder();
        older.getJoinBuilder().setClusterVersion(ClusterVersion.OLDEST - 1);

        assertEquals(Refusal.Reason.NOT_FOUND, refusal(older.build()));
        assertEquals(0, raft.reconfigured.size());
    }

    private void changedTo(Participant... members) {
        assertEquals(1, raft.reconfigured.size());
        assertEquals(Set.of(members), Set.copyOf(raft.reconfigured.get(0)));
    }

    private static Participant joiner(boolean voter) {
        return new Participant(NEW, "h:3", voter);
    }

    private static PeerRequest invited(long claim, String name, Step step) {
        PeerRequest request = request(name, PLACE, "h:4", step);
        return request.toBuilder()
                .setJoin(request.getJoin().toBuilder().setClaim(claim))
                .build();
    }

    private void invite(boolean learner) {
        apply(new AddMember(PLACE, "", List.of("http://h:4"), learner, 1), Requester.CLUSTER);
    }

    @Test
    void shouldAdmitAnInvitedPeerAndMakeItAVoter() {
        invite(false);
        assertEquals(Refusal.Reason.TAKEN, refusal(invited(7, "n4", Step.LISTEN)), "not claimed yet");
        handle(invited(7, "n4", Step.CLAIM));
        handle(invited(7, "n4", Step.LISTEN));
        changedTo(N1, N2, N3, new Participant(PLACE, "h:4", false));
        raft.reconfigured.clear();
        raft.configuration = new Configuration(List.of(N1, N2, N3, new Participant(PLACE, "h:4", false)), List.of());
        assertFalse(handle(invited(7, "n4", Step.VOTE)).getJoin().getLearner());
        changedTo(N1, N2, N3, new Participant(PLACE, "h:4", true));
    }

    @Test
    void shouldKeepALearnerALearner() {
        invite(true);
        handle(invited(7, "n4", Step.CLAIM));
        raft.configuration = new Configuration(List.of(N1, N2, N3, new Participant(PLACE, "h:4", false)), List.of());
        assertTrue(handle(invited(7, "n4", Step.VOTE)).getJoin().getLearner());
        assertEquals(List.of(), raft.reconfigured);
    }

    private void have(Participant... participants) {
        raft.configuration = new Configuration(List.of(participants), List.of());
        entries.store().applyConfiguration(entries.next(), raft.configuration);
    }

    private void haveReadReplica() {
        have(N1, N2, N3, LEARNER);
        apply(named(PLACE, "n4"), Requester.CLUSTER);
        health.run(ScriptedHealth.LIMITS.gone());
    }

    /** Runs the steps of a peer with an empty directory, and returns the response to the last. */
    private JoinResponse rejoin(String name, long id, String address) {
        raft.reconfigures = true;
        handle(request(name, id, address, Step.LISTEN));
        return handle(request(name, id, address, Step.VOTE)).getJoin();
    }

    private void assertConfigured(Participant... members) {
        assertEquals(Set.of(members), Set.copyOf(raft.configuration.current()));
    }

    @Test
    void shouldKeepALostLearnerALearner() {
        haveReadReplica();
        assertTrue(rejoin("n4", NEW, "h:9").getLearner());
        assertConfigured(N1, N2, N3, new Participant(NEW, "h:9", false));
    }

    @Test
    void shouldReplaceALostVoterWhileAnotherLearnerIsStuck() {
        invite(true);
        have(N1, N2, N3, LEARNER);
        raft.replication.put(PLACE, ReplicationState.NEEDS_SNAPSHOT);
        rejoin("n3", NEW, "h:3");
        assertConfigured(N1, N2, joiner(true), LEARNER);
    }

    @Test
    void shouldNotReplaceALearnerThatStillResponds() {
        haveReadReplica();
        raft.silentMillis.put(PLACE, 0L);
        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n4", NEW, "h:9", Step.LISTEN)));
    }

    @Test
    void shouldGiveAVoteToAnInvitedVoterThatLostItsDiskTwiceWhileItCaughtUp() {
        invite(false);
        have(N1, N2, N3, LEARNER);
        raft.reconfigures = true;
        health.run(ScriptedHealth.LIMITS.gone());
        handle(request("n4", 32, "h:4", Step.LISTEN));
        health.run(ScriptedHealth.LIMITS.gone());
        assertFalse(rejoin("n4", NEW, "h:4").getLearner());
        assertConfigured(N1, N2, N3, new Participant(NEW, "h:4", true));
    }

    @ParameterizedTest
    @EnumSource(names = {"LISTEN", "VOTE"})
    void shouldRejectAJoinerWithOneMembersNameAndAnothersAddress(Step step) {
        PeerRefusalException refusal =
                assertThrows(PeerRefusalException.class, () -> handle(request("n3", NEW, "h:2", step)));
        assertEquals(Refusal.Reason.TAKEN, refusal.reason());
        assertTrue(refusal.getMessage().contains("its name is n3, but its address h:2 belongs to n2"));
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldNotEvictALearnerWhoseAddressAJoinerHas() {
        haveReadReplica();
        assertEquals(Refusal.Reason.TAKEN, refusal(request("n3", NEW, "h:4", Step.LISTEN)));
    }

    /** The joiner has already replaced the old n3, and now restarts at the address of n2. */
    @Test
    void shouldNotReplaceASecondMemberAfterARestartAtItsAddress() {
        have(N1, N2, joiner(false));
        assertEquals(Refusal.Reason.TAKEN, refusal(request("n3", NEW, "h:2", Step.LISTEN)));
    }

    @Test
    void shouldAdmitAJoinerOnceTheAddressIsFree() {
        have(N1, new Participant(2, "x:2", true), N3);
        rejoin("n3", NEW, "h:2");
        assertConfigured(N1, new Participant(2, "x:2", true), new Participant(NEW, "h:2", true));
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "IN_SYNC")
    void shouldChangeNoVoterForAJoinerThatCannotTakeTheNextEntry(ReplicationState state) {
        invite(false);
        handle(invited(7, "n4", Step.CLAIM));
        have(N1, N2, N3, joiner(false), LEARNER);
        raft.replication.put(NEW, state);
        raft.replication.put(PLACE, state);
        assertEquals(Refusal.Reason.NOT_READY, refusal(request("n3", NEW, "h:3", Step.VOTE)));
        assertEquals(Refusal.Reason.NOT_READY, refusal(invited(7, "n4", Step.VOTE)));
    }

    @Test
    void shouldChangeNoVoterForAJoinerThatLacksSpaceUnlessTheLeaderDoesToo() {
        PeerCalls fullJoiners = ScriptedHealth.respondingMembers(id -> id == NEW || id == PLACE);
        health = new ScriptedHealth(raft, fullJoiners, entries.store()::cluster, new SimulatedTime());
        service = new JoinService(
                raft,
                health.check,
                health.monitor::current,
                entries.store(),
                (sent, requester) -> apply(sent.command(), requester),
                ScriptedHealth.LIMITS,
                () -> false);
        health.run(ScriptedHealth.LIMITS.gone());
        invite(false);
        handle(invited(7, "n4", Step.CLAIM));
        have(N1, N2, N3, joiner(false), LEARNER);
        raft.reconfigures = true;
        for (PeerRequest vote : List.of(request("n3", NEW, "h:3", Step.VOTE), invited(7, "n4", Step.VOTE))) {
            PeerRefusalException refusal = assertThrows(PeerRefusalException.class, () -> handle(vote));
            assertEquals(Refusal.Reason.NOT_READY, refusal.reason());
            assertTrue(String.valueOf(refusal.getMessage()).contains("exceeds its quota"), refusal::getMessage);
        }
        assertEquals(List.of(), raft.reconfigured);

        health.fullDisk = 1;
        assertFalse(handle(invited(7, "n4", Step.VOTE)).getJoin().getLearner());
    }

    @Test
    void shouldKeepTheLostVoterWhileTheOthersHaveNoQuorumThatIsInSync() {
        have(N1, N2, N3, joiner(false));
        raft.replication.put(2L, ReplicationState.NEEDS_SNAPSHOT);
        PeerRefusalException refusal = assertThrows(PeerRefusalException.class, () -> join(Step.VOTE));
        assertEquals("writes would need 2 of 2 voters, but n2 has yet to receive a snapshot", refusal.getMessage());
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldRejectASecondDirectoryForOneInvitation() {
        invite(false);
        handle(invited(7, "n4", Step.CLAIM));
        entries.store()
                .applyConfiguration(
                        entries.next(),
                        new Configuration(List.of(N1, N2, N3, new Participant(PLACE, "h:4", false)), List.of()));
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> handle(invited(8, "n4", Step.CLAIM)));
        assertEquals(Refusal.Reason.TAKEN, refused.reason());
        assertEquals(Refusal.Reason.TAKEN, refusal(invited(8, "n4", Step.LISTEN)));
        handle(invited(7, "n4", Step.CLAIM));
    }

    @Test
    void shouldRejectAJoinerWithAWithdrawnInvitationOrADuplicateName() {
        assertEquals(Refusal.Reason.NOT_FOUND, refusal(invited(7, "n4", Step.LISTEN)));
        invite(false);
        assertEquals(Refusal.Reason.TAKEN, refusal(invited(7, "n2", Step.CLAIM)));
    }

    /** The invitation from {@code member add} was withdrawn after the peer had entered the Raft configuration. */
    @Test
    void shouldRemoveAListenerWhoseInvitationWasWithdrawn() {
        raft.configuration = new Configuration(List.of(N1, N2, N3, new Participant(PLACE, "h:4", false)), List.of());
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> handle(invited(7, "n4", Step.VOTE)));
        assertEquals(Refusal.Reason.NOT_FOUND, refused.reason());
        changedTo(N1, N2, N3);
    }

    @Test
    void shouldAddAListenerAlongsideItsLostSelf() {
        join(Step.LISTEN);
        changedTo(N1, N2, N3, joiner(false));
    }

    @Test
    void shouldRemoveTheLostVoterBeforeItPromotesTheJoiner() {
        raft.configuration = new Configuration(List.of(N1, N2, N3, joiner(false)), List.of());
        assertReplacesTheLostVoter();
    }

    private void assertReplacesTheLostVoter() {
        raft.reconfigures = true;
        join(Step.VOTE);
        assertEquals(List.of(List.of(N1, N2, joiner(false)), List.of(N1, N2, joiner(true))), raft.reconfigured);
    }

    /** The leader failed after it had added the joiner as a learner, but before it promoted the joiner. */
    @Test
    void shouldPromoteAJoinerThatIsDesignatedToReplaceAVoter() {
        boolean told = handle(request("n3", NEW, "h:3", Step.LISTEN)).getJoin().getReplacesVoter();
        raft.reconfigured.clear();
        raft.configuration = new Configuration(List.of(N1, N2, joiner(false)), List.of());
        PeerRequest.Builder vote = request("n3", NEW, "h:3", Step.VOTE).toBuilder();
        vote.getJoinBuilder().setReplacesVoter(told);
        handle(vote.build());
        changedTo(N1, N2, joiner(true));
    }

    @Test
    void shouldDoNothingTwice() {
        raft.configuration = new Configuration(List.of(N1, N2, N3, joiner(false)), List.of());
        join(Step.LISTEN);
        raft.configuration = new Configuration(List.of(N1, N2, joiner(true)), List.of());
        join(Step.VOTE);
        join(Step.LISTEN);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldTakeStaleJoinersOutInTheSameStep() {
        Participant stale = new Participant(32, "h:3", false);
        raft.configuration = new Configuration(List.of(N1, N2, N3, stale), List.of());
        join(Step.LISTEN);
        changedTo(N1, N2, N3, joiner(false));
    }

    @Test
    void shouldNotReplaceAMemberThatStillResponds() {
        raft.silentMillis.put(3L, 5999L);
        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n3", NEW, "h:3", Step.LISTEN)));
        raft.configuration = new Configuration(List.of(N1, N2, N3, joiner(false)), List.of());
        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n3", NEW, "h:3", Step.VOTE)));
        raft.silentMillis.put(3L, 6000L);
        assertReplacesTheLostVoter();
    }

    @Test
    void shouldNotTakeAPauseOfTheLeaderForTheSilenceOfAMember() {
        raft.silentMillis.put(3L, 0L);
        health.run(Duration.ofSeconds(1));
        health.pause(Duration.ofMinutes(1));
        raft.silentMillis.put(3L, 60_000L);
        raft.configuration = new Configuration(List.of(N1, N2, N3, joiner(false)), List.of());

        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n3", NEW, "h:3", Step.VOTE)));
    }

    @Test
    void shouldReplaceAMemberImmediatelyWhenTheJoinerRespondsAtItsAddress() {
        raft.silentMillis.put(3L, 1L);
        raft.replication.put(3L, ReplicationState.UNREACHABLE);

        rejoin("n3", NEW, "h:3");

        assertConfigured(N1, N2, joiner(true));
    }

    @Test
    void shouldLetAJoinerAtAnotherAddressCatchUpButNotVoteUntilItsPredecessorIsSilentForLong() {
        raft.silentMillis.put(3L, 5999L);
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        raft.reconfigures = true;

        handle(request("n3", NEW, "h:9", Step.LISTEN));
        assertConfigured(N1, N2, N3, new Participant(NEW, "h:9", false));
        raft.reconfigured.clear();

        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n3", NEW, "h:9", Step.VOTE)));
    }

    /** The joiner only claims the address: it runs on another host, with a copy of its predecessor's settings. */
    @Test
    void shouldNotTakeTheAddressForEvidenceUnlessTheJoinerRespondsThere() {
        haveReadReplica();
        have(N1, N2, N3, LEARNER, new Participant(NEW, "h:4", false));
        raft.silentMillis.put(PLACE, 1L);
        raft.replication.put(PLACE, ReplicationState.UNREACHABLE);
        raft.replication.put(NEW, ReplicationState.UNREACHABLE);

        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n4", NEW, "h:4", Step.VOTE)));
    }

    /**
     * A peer was started on an empty directory under the leader's own name. The leader receives no heartbeat responses
     * from itself, but must still count itself as alive.
     */
    @Test
    void shouldNotSwapItselfOut() {
        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("n1", NEW, "h:9", Step.LISTEN)));
        assertEquals(Refusal.Reason.STILL_ALIVE, refusal(request("nx", NEW, "h:1", Step.LISTEN)));
    }

    @Test
    void shouldRejectAnUnknownName() {
        assertEquals(Refusal.Reason.NOT_FOUND, refusal(request("n4", NEW, "h:4", Step.LISTEN)));
    }

    @Test
    void shouldIdentifyALostMemberByAddressIfItPublishedNoName() {
        handle(request("n3-renamed", NEW, "h:3", Step.LISTEN));
        changedTo(N1, N2, N3, joiner(false));
    }

    @Test
    void shouldNotPromoteAJoinerThatIsNotAListenerYet() {
        assertEquals(Refusal.Reason.NOT_READY, refusal(request("n3", NEW, "h:3", Step.VOTE)));
    }

    /** Another peer with an empty directory replaced the joiner between the joiner's two steps. */
    @Test
    void shouldNotAddADisplacedLearnerAgainAtItsLastStep() {
        raft.configuration = new Configuration(List.of(N1, N2, new Participant(PLACE, "h:3", false)), List.of());
        assertEquals(Refusal.Reason.NOT_READY, refusal(request("n3", NEW, "h:3", Step.VOTE)));
    }

    @Test
    void shouldLetPeersJoinForThemselvesOnly() {
        PeerRequest forged =
                request("n3", NEW, "h:3", Step.LISTEN).toBuilder().setSender(2).build();
        assertEquals(Refusal.Reason.INVALID, refusal(forged));
    }

    /** No member could read back a configuration with such an address. */
    @ParameterizedTest
    @ValueSource(strings = {"", "h", "h:", "h:x", "http://h:3", "h 3:3"})
    void shouldRejectAnInvalidAddress(String address) {
        assertEquals(Refusal.Reason.INVALID, refusal(request("n3", NEW, address, Step.LISTEN)));
    }

    @Test
    void shouldDecideOnlyWhileItLeads() {
        raft.ready = false;
        assertEquals(Refusal.Reason.NOT_LEADER, refusal(request("n3", NEW, "h:3", Step.LISTEN)));
    }

    @Test
    void shouldNotDecideDuringAnotherChange() {
        raft.configuration = new Configuration(List.of(N1, N2), List.of(N1, N2, N3));
        assertEquals(Refusal.Reason.TOO_BUSY, refusal(request("n3", NEW, "h:3", Step.LISTEN)));
    }

    @Test
    void shouldReportAFailedChangeToTheJoiner() {
        raft.reconfiguration = CompletableFuture.failedFuture(new IOException("already in progress"));
        PeerRefusalException refusal = assertThrows(PeerRefusalException.class, () -> join(Step.LISTEN));
        assertEquals(Refusal.Reason.TOO_BUSY, refusal.reason());
        assertTrue(refusal.getMessage().contains("already in progress"), refusal::getMessage);
    }
}
