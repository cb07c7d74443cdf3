package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.RemovedResponse;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Outcome;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peer 1 is the leader; 2 and 3 are followers. */
class LeaderMembersTest {
    private static final Participant N1 = new Participant(1, "h:1", true);
    private static final Participant N2 = new Participant(2, "h:2", true);
    private static final Participant N3 = new Participant(3, "h:3", true);
    private static final long NEW = 44;
    private static final Participant LEARNER = new Participant(NEW, "h:4", false);

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private final List<String> notified = new ArrayList<>();
    private final Set<String> closedAddresses = new HashSet<>();
    private final Set<String> stoppingAddresses = new HashSet<>();
    private AppliedEntries entries;
    private LeaderMembers leader;
    private long sequence;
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
        PeerCalls calls = new PeerCalls(this::transport, 1, () -> 0, id -> null);
        leader = new LeaderMembers(
                raft,
                entries.store(),
                this::apply,
                calls,
                1,
                Duration.ofSeconds(1),
                () -> stoppingAddresses.contains("h:1"));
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
            } else {
                notified.add(address + " " + read.getTarget() + " " + read.getCallCase());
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
        Batch batch = new Batch(1, 1, 1, ++sequence, List.of(command));
        BatchResult.Executed applied = (BatchResult.Executed) entries.store().apply(entries.next(), batch);
        return CompletableFuture.completedFuture(applied.outcomes().get(0));
    }

    private static MemberChange.Add add(long id, boolean learner) {
        return new MemberChange.Add(id, "", List.of("http://h:" + id), learner);
    }

    private void assertRejected(Reason reason, MemberChange change) {
        assertEquals(
                reason,
                assertThrows(MemberChangeException.class, () -> leader.execute(change))
                        .reason());
        assertEquals(List.of(), raft.reconfigured);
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
        assertEquals(100, leader.execute(add(NEW, false)));
        assertEquals(List.of(), raft.reconfigured);
        assertTrue(members().contains(new Member(NEW, "", List.of("http://h:44"), List.of(), true)));
        assertRejected(Reason.ID_EXISTS, new MemberChange.Add(NEW, "", List.of("http://x:1"), false));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Add(45, "", List.of("http://h:44"), false));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Add(45, "", List.of("http://h:2"), true));
    }

    @Test
    void shouldAllowOneLearner() {
        leader.execute(add(NEW, true));
        assertRejected(Reason.TOO_MANY_LEARNERS, add(45, true));
    }

    @Test
    void shouldAddNoMoreVotersThanHaveStarted() {
        leader.execute(add(44, false));
        leader.execute(add(45, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, add(46, false));
        leader.execute(add(46, true));
    }

    @Test
    void shouldAddOnlyLearnersWhileAVoterIsDown() {
        raft.silentMillis.put(3L, 2001L);
        assertRejected(Reason.UNHEALTHY, add(NEW, false));
        leader.execute(add(NEW, true));
    }

    @Test
    void shouldAddASecondMemberToASingleMemberCluster() {
        have(N1);
        leader.execute(add(NEW, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, add(45, false));
        assertRejected(Reason.NOT_ENOUGH_STARTED, new MemberChange.Remove(1));
    }

    @Test
    void shouldRemoveAndNotifyAMember() {
        leader.execute(new MemberChange.Remove(2));
        configured(N1, N3);
        assertEquals(List.of("h:2 2 REMOVED"), notified);
    }

    /** A deposed leader's change may survive in the next leader's log. */
    @Test
    void shouldReportATimeoutWhenTheOutcomeIsUnknown() {
        raft.reconfiguration = CompletableFuture.failedFuture(new IOException("not leader any more"));
        UnavailableException unknown =
                assertThrows(UnavailableException.class, () -> leader.execute(new MemberChange.Remove(2)));
        assertEquals(UnavailableException.Reason.TIMED_OUT, unknown.reason());
        raft.reconfiguration = CompletableFuture.failedFuture(new RefusedException(RefusedException.Reason.TOO_BUSY));
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(2)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
        assertEquals(List.of(), notified, "removed is nobody");
    }

    @Test
    void shouldDistinguishUnsentProposalsFromUnknownOutcomes() {
        proposalsFail = UnavailableException.Reason.TOO_MANY_REQUESTS;
        PeerRefusalException refused = assertThrows(PeerRefusalException.class, () -> leader.execute(add(NEW, false)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
        proposalsFail = UnavailableException.Reason.TIMED_OUT;
        UnavailableException unknown = assertThrows(UnavailableException.class, () -> leader.execute(add(NEW, false)));
        assertEquals(UnavailableException.Reason.TIMED_OUT, unknown.reason());
    }

    @Test
    void shouldReportNoEffectWhenTheLeadershipTransferFails() {
        raft.transfer = CompletableFuture.failedFuture(new IOException("no"));
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(1)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
    }

    /** It will join once it has caught up, with or without an invitation. */
    @Test
    void shouldNotRemoveAMemberThatIsJoining() {
        leader.execute(add(NEW, false));
        raft.silentMillis.put(NEW, 0L);
        PeerRefusalException refused =
                assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(NEW)));
        assertEquals(Refusal.Reason.TOO_BUSY, refused.reason());
        assertEquals(4, members().size());
    }

    @Test
    void shouldRemoveAMemberThatNeverJoined() {
        leader.execute(add(NEW, false));
        leader.execute(new MemberChange.Remove(NEW));
        assertEquals(3, members().size());
        assertRejected(Reason.NOT_FOUND, new MemberChange.Remove(NEW));
        assertEquals(List.of(), notified);
    }

    @Test
    void shouldRemoveAFailedMemberButNotOneNeededForQuorum() {
        raft.silentMillis.put(3L, Long.MAX_VALUE);
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        leader.execute(new MemberChange.Remove(3));
        configured(N1, N2);
    }

    /** Its last response to the leader is still recent. */
    @Test
    void shouldNotCountOnAVoterThatHasJustStopped() {
        closedAddresses.add("h:3");
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(2, List.of("http://x:1")));
        assertRejected(Reason.UNHEALTHY, add(NEW, false));
        leader.execute(new MemberChange.Remove(3));
        configured(N1, N2);
    }

    @Test
    void shouldNotCountOnAVoterThatIsShuttingDown() {
        stoppingAddresses.add("h:3");
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
    }

    @Test
    void shouldLeaveAChangeToItsSuccessorWhileItIsShuttingDown() {
        stoppingAddresses.add("h:1");
        assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(2)));
        assertEquals(List.of(), raft.reconfigured);
    }

    /** The change could not commit, and would keep that voter from restoring the majority when it returns. */
    @Test
    void shouldNotRemoveAVoterThatDoesNotRespondIfTheRestHaveNoQuorum() {
        leader.execute(add(NEW, true));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        closedAddresses.addAll(List.of("h:2", "h:3"));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Remove(2));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Replace(2, NEW));
    }

    @Test
    void shouldNotMoveASecondVoterBeforeTheFirstRunsAtItsNewAddress() {
        raft.reconfigures = true;
        closedAddresses.add("x:2");
        leader.execute(new MemberChange.Update(2, List.of("http://x:2")));
        raft.reconfigured.clear();
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(3, List.of("http://x:3")));
        closedAddresses.clear();
        leader.execute(new MemberChange.Update(3, List.of("http://x:3")));
        configured(N1, new Participant(2, "x:2", true), new Participant(3, "x:3", true));
    }

    @Test
    void shouldNotPromoteALearnerThatHasJustStopped() {
        leader.execute(add(NEW, true));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        closedAddresses.add("h:4");
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
    }

    @Test
    void shouldNotHandOverToAVoterThatHasJustStopped() {
        have(N1, N2, N3, new Participant(4, "h:4", true));
        publish(4);
        closedAddresses.add("h:2");
        assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(1)));
        assertEquals(List.of(3L), raft.transferred);
    }

    @Test
    void shouldTransferLeadershipBeforeRemovingTheLeader() {
        PeerRefusalException refusal =
                assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Remove(1)));
        assertEquals(Refusal.Reason.NOT_LEADER, refusal.reason());
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldPromoteOnlyALearnerThatIsInSync() {
        leader.execute(add(NEW, true));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        have(N1, N2, N3, LEARNER);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        publish(NEW);
        raft.commits.put(NEW, 89L);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        raft.commits.put(NEW, 90L);
        raft.silentMillis.put(NEW, 2001L);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Promote(NEW));
        raft.silentMillis.put(NEW, 0L);
        leader.execute(new MemberChange.Promote(NEW));
        configured(N1, N2, N3, new Participant(NEW, "h:4", true));
    }

    @Test
    void shouldPromoteLearnersOnly() {
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Promote(2));
        assertRejected(Reason.NOT_FOUND, new MemberChange.Promote(NEW));
        leader.execute(add(NEW, false));
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Promote(NEW));
    }

    @Test
    void shouldRemoveAFailedVoterBeforeItPromotesItsReplacement() {
        leader.execute(add(NEW, true));
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        raft.silentMillis.put(3L, Long.MAX_VALUE);
        raft.commits.put(NEW, 89L);
        assertRejected(Reason.NOT_IN_SYNC, new MemberChange.Replace(3, NEW));
        raft.commits.put(NEW, 90L);
        assertRejected(Reason.NOT_FOUND, new MemberChange.Replace(7, NEW));
        assertRejected(Reason.NOT_A_LEARNER, new MemberChange.Replace(3, 2));
        raft.reconfigures = true;
        leader.execute(new MemberChange.Replace(3, NEW));
        assertEquals(
                List.of(List.of(N1, N2, LEARNER), List.of(N1, N2, new Participant(NEW, "h:4", true))),
                raft.reconfigured);
        assertEquals(List.of("h:3 3 REMOVED"), notified);
    }

    @Test
    void shouldPromoteTheReplacementOfALiveVoterFirst() {
        leader.execute(add(NEW, true));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        raft.commits.put(NEW, 100L);
        raft.reconfigures = true;
        leader.execute(new MemberChange.Replace(3, NEW));
        Participant promoted = new Participant(NEW, "h:4", true);
        assertEquals(List.of(List.of(N1, N2, N3, promoted), List.of(N1, N2, promoted)), raft.reconfigured);
    }

    @Test
    void shouldTreatARepeatedReplacementAsDone() {
        have(N1, N2, new Participant(NEW, "h:4", true));
        leader.execute(new MemberChange.Replace(3, NEW));
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldTransferLeadershipBeforeReplacingTheLeader() {
        leader.execute(add(NEW, true));
        have(N1, N2, N3, LEARNER);
        publish(NEW);
        assertThrows(PeerRefusalException.class, () -> leader.execute(new MemberChange.Replace(1, NEW)));
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldReportMemberProgressOnlyAsLeader() {
        have(N1, N2, N3, LEARNER);
        raft.silentMillis.put(2L, 2001L);
        raft.commits.put(NEW, 7L);
        assertEquals(
                List.of(
                        new MemberProgress(1, true, true, 100),
                        new MemberProgress(2, true, false, 100),
                        new MemberProgress(3, true, true, 100),
                        new MemberProgress(NEW, false, true, 7)),
                leader.progress());
        raft.ready = false;
        assertEquals(List.of(), leader.progress());
    }

    @Test
    void shouldRejectAnUpdateOfAnUnknownMemberOrToATakenUrl() {
        assertRejected(Reason.NOT_FOUND, new MemberChange.Update(NEW, List.of("http://x:1")));
        assertRejected(Reason.URL_EXISTS, new MemberChange.Update(2, List.of("http://h:3")));
    }

    @Test
    void shouldNotReconfigureForAnUpdateWithoutANewAddress() {
        leader.execute(new MemberChange.Update(2, List.of("garbage")));
        leader.execute(new MemberChange.Update(2, List.of("http://h:2", "http://y:2")));
        assertEquals(List.of(), raft.reconfigured, "an address that is none, and the one it has");
    }

    @Test
    void shouldUpdateTheMemberTableAndTheRaftAddress() {
        leader.execute(new MemberChange.Update(2, List.of("http://x:1")));
        assertEquals(List.of("http://x:1"), members().get(1).peerUrls());
        assertEquals(List.of(List.of(N1, new Participant(2, "x:1", true), N3)), raft.reconfigured);
    }

    @Test
    void shouldNotMoveAMemberNeededForQuorum() {
        raft.silentMillis.put(3L, Long.MAX_VALUE);
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(2, List.of("http://x:1")));
        assertRejected(Reason.UNHEALTHY, new MemberChange.Update(1, List.of("http://x:1")));
        assertEquals(List.of("http://h:2"), members().get(1).peerUrls(), "not half done");
        leader.execute(new MemberChange.Update(3, List.of("http://x:1")));
        assertEquals(1, raft.reconfigured.size(), "one that is down anyway may be moved");
    }

    @Test
    void shouldTransferLeadershipBeforeMovingTheLeader() {
        PeerRefusalException refused = assertThrows(
                PeerRefusalException.class, () -> leader.execute(new MemberChange.Update(1, List.of("http://x:1"))));
        assertEquals(Refusal.Reason.NOT_LEADER, refused.reason(), "the next leader does it");
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(List.of(), raft.reconfigured);
    }

    @Test
    void shouldMoveTheOnlyVoter() {
        have(N1);
        leader.execute(new MemberChange.Update(1, List.of("http://x:1")));
        assertEquals(List.of(List.of(new Participant(1, "x:1", true))), raft.reconfigured);
    }

    @Test
    void shouldRejectChangesUnlessLeaderOfAStableConfiguration() {
        raft.configuration = new Configuration(List.of(N1, N2), List.of(N1, N2, N3));
        assertEquals(
                Refusal.Reason.TOO_BUSY,
                assertThrows(PeerRefusalException.class, () -> leader.execute(add(NEW, true)))
                        .reason());
        raft.ready = false;
        assertEquals(
                Refusal.Reason.NOT_LEADER,
                assertThrows(PeerRefusalException.class, () -> leader.execute(add(NEW, true)))
                        .reason());
    }

    @Test
    void shouldRoundTripEveryChange() {
        for (MemberChange change : List.of(
                add(NEW, true),
                add(NEW, false),
                new MemberChange.Remove(-1),
                new MemberChange.Promote(-2),
                new MemberChange.Replace(-4, 5),
                new MemberChange.Update(-3, List.of("a", "b")))) {
            assertEquals(change, MemberService.read(MemberService.write(change)));
        }
    }
}
