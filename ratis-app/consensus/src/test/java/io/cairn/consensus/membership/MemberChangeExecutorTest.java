package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.MemberControl.Plan;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.RemovedResponse;
import io.cairn.store.View;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Peer 1 is the leader; 2 and 3 are followers. */
class MemberChangeExecutorTest {
    private static final Participant N1 = new Participant(1, "h:1", true);
    private static final Participant N2 = new Participant(2, "h:2", true);
    private static final Participant N3 = new Participant(3, "h:3", true);
    private static final long NEW = 44;
    private static final Participant LEARNER = new Participant(NEW, "h:4", false);

    @TempDir
    Path directory;

    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final List<String> notified = new ArrayList<>();
    private final Set<String> closedAddresses = new HashSet<>();
    private final Set<String> stoppingAddresses = new HashSet<>();
    private AppliedEntries entries;
    private ScriptedHealth health;
    private MemberChangeExecutor leader;
    private long sequence;
    private Runnable whenNotified = () -> {};
    private UnavailableException.@Nullable Reason proposalsFail;

    @BeforeEach
    void lead() throws IOException {
        entries = new AppliedEntries(directory);
        raft.ready = true;
        raft.leader = 1;
        raft.commit = 100;
        have(N1, N2, N3);
        for (long id = 1; id <= 3; id++) {
            publish(id);
        }
        PeerCalls calls = new PeerCalls(
                this::transport,
                1,
                () -> 0,
                id -> raft.configuration.address(id).orElse(null));
        health = new ScriptedHealth(raft, calls, entries.store()::cluster, time);
        leader = new MemberChangeExecutor(
                raft,
                health.check,
                entries.store()::cluster,
                (sent, requester) -> apply(sent.command(), requester),
                calls,
                1,
                time.newScheduler());
    }

    private long execute(MemberChange change) {
        return health.await(leader.execute(change));
    }

    private Plan dryRun(MemberChange change) {
        return health.await(leader.dryRun(change));
    }

    @AfterEach
    void close() {
        entries.close();
    }

    private CompletableFuture<byte[]> transport(String address, byte[] request, Duration timeout, boolean quick) {
        if (closedAddresses.contains(address)) {
            return CompletableFuture.failedFuture(new IOException("connection refused"));
        }
        try {
            PeerRequest read = PeerRequest.parseFrom(request);
            PeerResponse.Builder response = PeerResponse.newBuilder().setResponder(read.getTarget());
            if (read.hasTerm()) {
                response.getTermBuilder().setStopping(stoppingAddresses.contains(address));
            } else if (!read.hasPing()) {
                notified.add(address + " " + read.getTarget() + " " + read.getCallCase());
                whenNotified.run();
                response.setRemoved(RemovedResponse.getDefaultInstance());
            }
            return CompletableFuture.completedFuture(response.build().toByteArray());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void have(Participant... participants) {
        raft.configuration = new Configuration(List.of(participants), List.of());
        entries.store().applyConfiguration(entries.next(), raft.configuration);
        for (Participant p : participants) {
            raft.silentMillis.put(p.id(), 0L);
            raft.commits.put(p.id(), raft.commit);
        }
    }

    private void publish(long id) {
        apply(new PublishMember(id, "n" + id, List.of("http://h:" + id), List.of()), Requester.CLUSTER);
    }

    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        assertTrue(requester.isCluster(), "must not wait behind clients");
        UnavailableException.Reason fails = proposalsFail;
        if (fails != null) {
            return CompletableFuture.failedFuture(new UnavailableException(fails));
        }
        Batch batch = new Batch(1, 1, 1, ++sequence, List.of(Envelope.of(command)));
        BatchResult.Executed applied = (BatchResult.Executed) entries.store().apply(entries.next(), batch);
        return CompletableFuture.completedFuture(applied.outcomes().get(0));
    }

    private static MemberChange.Add add(long id, boolean learner) {
        return new MemberChange.Add(id, "", List.of("http://h:" + id), learner);
    }

    /** Also checks that a dry run predicts the rejection. Returns the detail message of the rejection. */
    private String assertRejected(Reason reason, MemberChange change) {
        MemberChangeException predicted = reason == Reason.NOT_FOUND
                ? assertThrows(MemberChangeException.class, () -> dryRun(change))
                : dryRun(change).refusal();
        MemberChangeException refusal = assertThrows(MemberChangeException.class, () -> execute(change));
        assertEquals(reason, refusal.reason());
        assertNotNull(predicted, "the dry run allows what the leader refuses");
        assertEquals(reason, predicted.reason());
        assertEquals(refusal.detail(), predicted.detail());
        assertEquals(List.of(), raft.reconfigured);
        assertEquals(List.of(), raft.transferred);
        return refusal.detail();
    }

    private void haveLearner() {
        execute(add(NEW, true));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
    }

    private static MemberChange.Add replacement(long id, long replaced) {
        return new MemberChange.Add(id, "n" + id, List.of("http://h:" + id), true, replaced);
    }

    private void configured(Participant... participants) {
        assertEquals(1, raft.reconfigured.size());
        assertEquals(Set.of(participants), Set.copyOf(raft.reconfigured.get(0)));
    }

    private List<Member> members() {
        try (View view = entries.store().view()) {
            return view.members();
        }
    }

    @Test
    void shouldAddAMemberWithoutChangingTheConfiguration() {
        assertEquals(100, execute(add(NEW, false)));
        assertEquals(List.of(), raft.reconfigured);
        assertTrue(members().contains(new Member(NEW, "", List.of("http://h:44"), List.of(), true)));
        assertRejected(Reason.ID_EXISTS, new MemberChange.Add(NEW, "", List.of("http://x:1"), false));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Add(45, "", List.of("http://h:44"), false));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Add(45, "", List.of("http://h:2"), true));
    }

    @Test
    void shouldAllowOneLearner() {
        execute(add(NEW, true));
        assertRejected(Reason.TOO_MANY_LEARNERS, add(45, true));
    }

    @Test
    void shouldAddNoMoreVotersThanHaveStarted() {
        execute(add(44, false));
        execute(add(45, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, add(46, false));
        execute(add(46, true));
    }

    @Test
    void shouldAddOnlyLearnersWhileAVoterIsDown() {
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        assertRejected(Reason.UNHEALTHY, add(NEW, false));
        execute(add(NEW, true));
    }

    @Test
    void shouldAddASecondMemberToASingleMemberCluster() {
        have(N1);
        execute(add(NEW, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, add(45, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, new MemberChange.Remove(1));
    }

    @Test
    void shouldRemoveAndNotifyAMember() {
        execute(new MemberChange.Remove(2));
        configured(N1, N3);
        assertEquals(List.of("h:2 2 REMOVED"), notified);
    }

    /** A deposed leader's change may survive in the next leader's log. */
    @Test
    void shouldReportATimeoutWhenTheOutcomeIsUnknown() {
        raft.reconfiguration = CompletableFuture.failedFuture(new IOException("not leader any more"));
        UnavailableException unknown =
                assertThrows(UnavailableException.class, () -> execute(new MemberChange.Remove(2)));
        assertEquals(UnavailableException.Reason.TIMED_OUT, unknown.reason());
        raft.reconfiguration = CompletableFuture.failedFuture(new RefusedException(RefusedException.Reason.TOO_BUSY));
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(2)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
        assertEquals(List.of(), notified, "removed is nobody");
    }

    @Test
    void shouldDistinguishUnsentProposalsFromUnknownOutcomes() {
        proposalsFail = UnavailableException.Reason.TOO_MANY_REQUESTS;
        PeerRefusalException refused = assertThrows(PeerRefusalException.class, () -> execute(add(NEW, false)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
        proposalsFail = UnavailableException.Reason.TIMED_OUT;
        UnavailableException unknown = assertThrows(UnavailableException.class, () -> execute(add(NEW, false)));
        assertEquals(UnavailableException.Reason.TIMED_OUT, unknown.reason());
    }

    @Test
    void shouldReportNoEffectWhenTheLeadershipTransferFails() {
        raft.transfer = CompletableFuture.failedFuture(new IOException("no"));
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(1)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
    }

    @Test
    void shouldNotWaitForALearnerThatIsJoining() {
        execute(add(NEW, false));
        have(N1, N2, N3, LEARNER);
        raft.replication.put(NEW, ReplicationState.LAGGING);
        long start = time.nanoTime();
        execute(new MemberChange.Remove(3));
        execute(new MemberChange.Remove(NEW));
        assertEquals(List.of(List.of(N1, N2, LEARNER), List.of(N1, N2, N3)), raft.reconfigured);
        assertEquals(start, time.nanoTime());
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "IN_SYNC")
    void shouldNotCountOnAVoterThatCannotTakeTheNextEntry(ReplicationState state) {
        raft.replication.put(3L, state);
        String cause = "n3 " + ScriptedHealth.problem(state);
        for (MemberChange change : List.of(
                new MemberChange.Remove(1),
                new MemberChange.Remove(2),
                new MemberChange.Update(2, List.of("http://x:1")),
                add(NEW, false))) {
            String detail = assertRejected(Reason.UNHEALTHY, change);
            assertTrue(detail.contains(cause), detail);
        }
        execute(new MemberChange.Remove(3));
        configured(N1, N2);
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "IN_SYNC")
    void shouldNotPromoteALearnerThatCannotTakeTheNextEntry(ReplicationState state) {
        haveLearner();
        raft.replication.put(NEW, state);
        String cause = "n44 " + ScriptedHealth.problem(state);
        assertEquals(cause, assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW)));
        assertEquals(cause, assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW)));
    }

    @Test
    void shouldNameTheMembersThatAreInTheWay() {
        raft.replication.put(3L, ReplicationState.NEEDS_SNAPSHOT);
        assertEquals(
                "writes would need 2 of 2 voters, but n3 has yet to receive a snapshot",
                assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2)));
        assertEquals(
                "the peer URL belongs to n2",
                assertRejected(Reason.URL_EXISTS, new MemberChange.Add(45, "", List.of("http://h:2"), true)));
        haveLearner();
        assertEquals(
                "--max-learners is 1 on the leader; raise it, or first promote or remove a learner: n44",
                assertRejected(Reason.TOO_MANY_LEARNERS, add(45, true)));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN", "LAGGING"})
    void shouldWaitBrieflyForAVoterThatIsCatchingUp(ReplicationState state) {
        raft.replication.put(3L, state);
        time.newScheduler().schedule(Duration.ofSeconds(1), () -> raft.replication.remove(3L));
        execute(new MemberChange.Remove(2));
        configured(N1, N3);
    }

    @Test
    void shouldNotHandOverToAVoterThatIsNotInSync() {
        have(N1, N2, N3, new Participant(4, "h:4", true));
        publish(4);
        raft.replication.put(2L, ReplicationState.STALLED);
        raft.commits.put(3L, 99L);
        assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(1)));
        assertEquals(List.of(4L), raft.transferred);
    }

    @Test
    void shouldRemoveAStaleVoterBeforeItPromotesItsReplacement() {
        haveLearner();
        raft.replication.put(3L, ReplicationState.NEEDS_SNAPSHOT);
        raft.reconfigures = true;
        execute(new MemberChange.Replace(3, NEW));
        assertEquals(List.of(N1, N2, LEARNER), raft.reconfigured.get(0));
    }

    @Test
    void shouldNotClaimThatAHalfDoneReplacementHadNoEffect() {
        haveLearner();
        raft.reconfigures = true;
        whenNotified = () -> raft.reconfiguration =
                CompletableFuture.failedFuture(new RefusedException(RefusedException.Reason.TOO_BUSY));
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        UnavailableException unknown =
                assertThrows(UnavailableException.class, () -> execute(new MemberChange.Replace(3, NEW)));
        assertEquals(UnavailableException.Reason.TIMED_OUT, unknown.reason());
    }

    @Test
    void shouldAddOneReplacementAlongsideAsManyReadReplicasAsAreAllowed() {
        haveLearner();
        execute(replacement(45, 3));
        assertEquals(5, members().size());
        assertRejected(Reason.TOO_MANY_LEARNERS, replacement(46, 2));
    }

    @Test
    void shouldNotAddAReplacementThatCouldNotTakeOver() {
        assertRejected(Reason.NOT_FOUND, replacement(45, 7));
        have(N1);
        assertEquals(
                "no member can take over leadership from n1: it is the only voter; add a voter first",
                assertRejected(Reason.UNHEALTHY, replacement(45, 1)));
    }

    @Test
    void shouldNotReplaceALearnerWithItself() {
        haveLearner();
        assertRejected(Reason.URL_EXISTS, new MemberChange.Replace(NEW, NEW));
    }

    @Test
    void shouldChangeNothingInADryRun() {
        haveLearner();
        EntryId last = entries.store().lastEntry();
        for (MemberChange change : List.of(
                add(45, false),
                replacement(45, 1),
                new MemberChange.Remove(1),
                new MemberChange.Remove(NEW),
                new MemberChange.Promote(NEW),
                new MemberChange.Replace(3, NEW),
                new MemberChange.Update(2, List.of("http://x:1")))) {
            assertNull(dryRun(change).refusal(), change::toString);
        }
        assertEquals(last, entries.store().lastEntry());
        assertEquals(List.of(), raft.reconfigured);
        assertEquals(List.of(), raft.transferred);
        assertEquals(List.of(), notified);
    }

    @Test
    void shouldPlanTheQuorumsThatAChangeLeadsThrough() {
        assertEquals("3/3 4/4", quorums(add(NEW, false)));
        assertEquals("3/3", quorums(add(NEW, true)));
        assertEquals("3/3 2/2", quorums(new MemberChange.Remove(2)));
        assertEquals("3/3 4/4 3/3", quorums(replacement(NEW, 3)));
        assertEquals("3/3 2/3 3/3", quorums(new MemberChange.Update(2, List.of("http://x:1"))));
        raft.replication.put(3L, ReplicationState.NO_SPACE);
        assertEquals("2/3 2/2 3/3", quorums(replacement(NEW, 3)));
        assertEquals("2/3 1/2", quorums(new MemberChange.Remove(2)), "also of a change that is refused");
    }

    private String quorums(MemberChange change) {
        return dryRun(change).quorums().stream()
                .map(quorum -> quorum.inSync() + "/" + quorum.voters())
                .collect(Collectors.joining(" "));
    }

    @Test
    void shouldDescribeTheStepsOfAReplacementInOrder() {
        assertEquals(
                List.of(
                        "n44 is added at http://h:44 and does not vote yet",
                        "you start its peer with --initial-cluster-state existing; it copies a snapshot and the Raft"
                                + " log",
                        "n1 is the leader, so it first transfers leadership to another voter",
                        "n44 is promoted to a voter once it has caught up",
                        "n1 is removed, and its peer exits with code 4 when it learns of that"),
                dryRun(replacement(NEW, 1)).steps());
    }

    @Test
    void shouldRemoveAMemberThatNeverJoined() {
        execute(add(NEW, false));
        execute(new MemberChange.Remove(NEW));
        assertEquals(3, members().size());
        assertRejected(Reason.NOT_FOUND, new MemberChange.Remove(NEW));
        assertEquals(List.of(), notified);
    }

    @Test
    void shouldRemoveAFailedMemberButNotOneNeededForQuorum() {
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        execute(new MemberChange.Remove(3));
        configured(N1, N2);
    }

    /** Voter 3 has stopped, but its last response to the leader is still recent. */
    @Test
    void shouldNotCountOnAVoterThatHasJustStopped() {
        closedAddresses.add("h:3");
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(2, List.of("http://x:1")));
        assertRejected(Reason.UNHEALTHY, add(NEW, false));
        execute(new MemberChange.Remove(3));
        configured(N1, N2);
    }

    @Test
    void shouldNotCountOnAVoterThatIsShuttingDown() {
        stoppingAddresses.add("h:3");
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
    }

    @Test
    void shouldLeaveAChangeToItsSuccessorWhileItIsShuttingDown() {
        health.stopping = true;
        assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(2)));
        assertEquals(List.of(), raft.reconfigured);
    }

    /** The change could not commit, and would keep that voter from restoring the majority when it returns. */
    @Test
    void shouldNotRemoveAVoterThatDoesNotRespondIfTheRestHaveNoQuorum() {
        haveLearner();
        closedAddresses.addAll(List.of("h:2", "h:3"));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Replace(2, NEW));
    }

    @Test
    void shouldNotMoveASecondVoterBeforeTheFirstRunsAtItsNewAddress() {
        raft.reconfigures = true;
        closedAddresses.add("x:2");
        execute(new MemberChange.Update(2, List.of("http://x:2")));
        raft.reconfigured.clear();
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(3, List.of("http://x:3")));
        closedAddresses.clear();
        execute(new MemberChange.Update(3, List.of("http://x:3")));
        configured(N1, new Participant(2, "x:2", true), new Participant(3, "x:3", true));
    }

    @Test
    void shouldNotPromoteALearnerThatHasJustStopped() {
        haveLearner();
        closedAddresses.add("h:4");
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
    }

    @Test
    void shouldNotHandOverToAVoterThatHasJustStopped() {
        have(N1, N2, N3, new Participant(4, "h:4", true));
        publish(4);
        closedAddresses.add("h:2");
        assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(1)));
        assertEquals(List.of(3L), raft.transferred);
    }

    @Test
    void shouldTransferLeadershipBeforeRemovingTheLeader() {
        PeerRefusalException refusal =
                assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Remove(1)));
        assertEquals(Refusal.Reason.NOT_LEADER, refusal.reason());
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldPromoteOnlyALearnerThatIsInSync() {
        execute(add(NEW, true));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        have(N1, N2, N3, LEARNER);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        publish(NEW);
        raft.replication.put(NEW, ReplicationState.LAGGING);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        raft.replication.remove(NEW);
        execute(new MemberChange.Promote(NEW));
        configured(N1, N2, N3, new Participant(NEW, "h:4", true));
    }

    @Test
    void shouldPromoteLearnersOnly() {
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Promote(2));
        assertRejected(Reason.NOT_FOUND, new MemberChange.Promote(NEW));
        execute(add(NEW, false));
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Promote(NEW));
    }

    @Test
    void shouldRemoveAFailedVoterBeforeItPromotesItsReplacement() {
        execute(add(NEW, true));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        raft.replication.put(NEW, ReplicationState.LAGGING);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
        raft.replication.remove(NEW);
        assertRejected(Reason.NOT_FOUND, new MemberChange.Replace(7, NEW));
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Replace(3, 2));
        raft.reconfigures = true;
        execute(new MemberChange.Replace(3, NEW));
        assertEquals(
                List.of(List.of(N1, N2, LEARNER), List.of(N1, N2, new Participant(NEW, "h:4", true))),
                raft.reconfigured);
        assertEquals(List.of("h:3 3 REMOVED"), notified);
    }

    @Test
    void shouldPromoteTheReplacementOfALiveVoterFirst() {
        haveLearner();
        raft.commits.put(NEW, 100L);
        raft.reconfigures = true;
        execute(new MemberChange.Replace(3, NEW));
        Participant promoted = new Participant(NEW, "h:4", true);
        assertEquals(List.of(List.of(N1, N2, N3, promoted), List.of(N1, N2, promoted)), raft.reconfigured);
    }

    @Test
    void shouldTreatARepeatedReplacementAsDone() {
        have(N1, N2, new Participant(NEW, "h:4", true));
        execute(new MemberChange.Replace(3, NEW));
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldTransferLeadershipBeforeReplacingTheLeader() {
        haveLearner();
        assertThrows(PeerRefusalException.class, () -> execute(new MemberChange.Replace(1, NEW)));
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    /** A joiner was promoted between the two changes of a replacement. */
    @Test
    void shouldNotContinueAPlanAfterTheVotersHaveChanged() {
        haveLearner();
        raft.reconfigures = true;
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        whenNotified = () -> have(N1, N2, LEARNER, new Participant(5, "h:5", true));

        assertThrows(UnavailableException.class, () -> execute(new MemberChange.Replace(3, NEW)));

        assertEquals(List.of(List.of(N1, N2, LEARNER)), raft.reconfigured);
    }

    @Test
    void shouldRejectAnUpdateOfAnUnknownMemberOrToATakenUrl() {
        assertRejected(Reason.NOT_FOUND, new MemberChange.Update(NEW, List.of("http://x:1")));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Update(2, List.of("http://h:3")));
    }

    @Test
    void shouldNotReconfigureForAnUpdateWithoutANewAddress() {
        execute(new MemberChange.Update(2, List.of("garbage")));
        execute(new MemberChange.Update(2, List.of("http://h:2", "http://y:2")));
        assertEquals(List.of(), raft.reconfigured, "an address that is none, and the one it has");
    }

    @Test
    void shouldUpdateTheMemberTableAndTheRaftAddress() {
        execute(new MemberChange.Update(2, List.of("http://x:1")));
        assertEquals(List.of("http://x:1"), members().get(1).peerUrls());
        assertEquals(List.of(List.of(N1, new Participant(2, "x:1", true), N3)), raft.reconfigured);
    }

    @Test
    void shouldNotMoveAMemberNeededForQuorum() {
        raft.replication.put(3L, ReplicationState.UNREACHABLE);
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(2, List.of("http://x:1")));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(1, List.of("http://x:1")));
        assertEquals(List.of("http://h:2"), members().get(1).peerUrls(), "not half done");
        execute(new MemberChange.Update(3, List.of("http://x:1")));
        assertEquals(1, raft.reconfigured.size(), "one that is down anyway may be moved");
    }

    @Test
    void shouldTransferLeadershipBeforeMovingTheLeader() {
        PeerRefusalException refused = assertThrows(
                PeerRefusalException.class, () -> execute(new MemberChange.Update(1, List.of("http://x:1"))));
        assertEquals(Refusal.Reason.NOT_LEADER, refused.reason(), "the next leader does it");
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldMoveTheOnlyVoter() {
        have(N1);
        execute(new MemberChange.Update(1, List.of("http://x:1")));
        assertEquals(List.of(List.of(new Participant(1, "x:1", true))), raft.reconfigured);
    }

    @Test
    void shouldRejectChangesUnlessLeaderOfAStableConfiguration() {
        raft.configuration = new Configuration(List.of(N1, N2), List.of(N1, N2, N3));
        assertEquals(
                Refusal.Reason.TOO_BUSY,
                assertThrows(PeerRefusalException.class, () -> execute(add(NEW, true)))
                        .reason());
        raft.ready = false;
        assertEquals(
                Refusal.Reason.NOT_LEADER,
                assertThrows(PeerRefusalException.class, () -> execute(add(NEW, true)))
                        .reason());
    }

    @Test
    void shouldRoundTripEveryChange() {
        for (MemberChange change : List.of(
                add(NEW, true),
                add(NEW, false),
                replacement(NEW, -5),
                new MemberChange.Remove(-1),
                new MemberChange.Promote(-2),
                new MemberChange.Replace(-4, 5),
                new MemberChange.Update(-3, List.of("a", "b")))) {
            assertEquals(change, MemberMessages.change(MemberMessages.request(change)));
        }
    }
}
