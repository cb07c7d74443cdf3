package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.MemberControl.Plan;
import io.cairn.consensus.MemberControl.Quorum;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.MemberChangeResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This is peer 1; peer 2 is the leader. */
class MemberCallsTest {
    private static final MemberChange REMOVE = new MemberChange.Remove(3);

    @TempDir
    Path directory;

    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final Queue<CompletableFuture<PeerResponse.Builder>> responses = new ArrayDeque<>();
    private final Queue<MemberChange> requests = new ConcurrentLinkedQueue<>();
    private final Queue<MemberChangeRequest> sent = new ConcurrentLinkedQueue<>();
    private AppliedEntries entries;
    private ScriptedHealth health;
    private MemberCalls members;

    @BeforeEach
    void follow() throws IOException {
        entries = new AppliedEntries(directory);
        entries.configuration(List.of(new Participant(1, "h:1", true), new Participant(2, "h:2", true)));
        raft.leader = 2;
        PeerCalls calls = new PeerCalls(this::transport, 1, () -> 0, id -> id == 0 ? null : "h:" + id);
        health = new ScriptedHealth(raft, calls, entries.store()::cluster, time);
        Scheduler scheduler = time.newScheduler();
        var own = new MemberService(new MemberChangeExecutor(
                raft,
                health.check,
                entries.store()::cluster,
                (command, requester) -> new CompletableFuture<>(),
                calls,
                1,
                scheduler));
        members = new MemberCalls(
                1,
                raft,
                health.monitor::current,
                own,
                calls,
                entries.progress().appliedIndex(),
                entries.store()::cluster,
                time,
                scheduler);
    }

    @AfterEach
    void close() {

        entries.close();
    }

    private CompletableFuture<byte[]> transport(String address, byte[] bytes, Duration timeout, boolean quick) {
        try {
            PeerRequest request = PeerRequest.parseFrom(bytes);
            MemberChangeRequest asked = request.getMemberChange();
            sent.add(asked);
            requests.add(MemberMessages.change(asked.hasDryRun() ? asked.getDryRun() : asked));
            CompletableFuture<PeerResponse.Builder> response = responses.poll();
            return response == null
                    ? new CompletableFuture<>()
                    : response.thenApply(
                            a -> a.setResponder(request.getTarget()).build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private void reject(Refusal.Reason reason) {
        responses.add(CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(reason))));
    }

    private void respond(long index, String refusal) {
        responses.add(CompletableFuture.completedFuture(PeerResponse.newBuilder()
                .setMemberChange(
                        MemberChangeResponse.newBuilder().setIndex(index).setRefusal(refusal))));
    }

    private CompletableFuture<ClusterState> settled(CompletableFuture<ClusterState> change) {
        time.advance(Duration.ofSeconds(7));
        assertTrue(change.isDone());
        return change;
    }

    private Throwable failure(CompletableFuture<ClusterState> change) {
        return assertThrows(CompletionException.class, settled(change)::join).getCause();
    }

    @Test
    void shouldCompleteWhenTheChangeIsAppliedLocally() {
        respond(entries.last() + 1, "");
        CompletableFuture<ClusterState> change = members.change(REMOVE);
        assertFalse(change.isDone());
        entries.put();
        change.join();
        assertEquals(List.of(REMOVE), List.copyOf(requests));
    }

    @Test
    void shouldRetryARequestThatHadNoEffect() {
        reject(Refusal.Reason.NOT_LEADER);
        reject(Refusal.Reason.TOO_BUSY);
        respond(1, "");
        settled(members.change(REMOVE)).join();
        assertEquals(List.of(REMOVE, REMOVE, REMOVE), List.copyOf(requests));
    }

    @Test
    void shouldReturnTheLeadersPlanWithItsRejection() {
        MemberChangeException refusal = new MemberChangeException(MemberChangeException.Reason.UNHEALTHY, "n2 is down");
        Plan planned = new Plan(List.of("n3 is removed"), List.of(new Quorum(3, 2), new Quorum(2, 1)), refusal);
        responses.add(CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setMemberChange(MemberMessages.response(planned))));
        Plan plan = members.plan(REMOVE).join();
        assertEquals(planned.steps(), plan.steps());
        assertEquals(planned.quorums(), plan.quorums());
        assertEquals("n2 is down", plan.refusal().detail());
    }

    @Test
    void shouldNotWaitToApplyItsOwnRemoval() {
        respond(1_000_000, "");
        members.change(new MemberChange.Remove(1)).join();
    }

    @Test
    void shouldWaitToApplyAnUpdateUnlessItMovesThisPeer() {
        raft.configuration = entries.store().cluster().configuration();
        assertTrue(update(1, "http://x:1").isDone());
        assertFalse(update(1, "http://h:1").isDone());
        assertFalse(update(2, "http://x:2").isDone());
    }

    private CompletableFuture<ClusterState> update(long id, String url) {
        respond(1_000_000, "");
        return members.change(new MemberChange.Update(id, List.of(url)));
    }

    @Test
    void shouldPassOnTheLeadersRejection() {
        for (MemberChangeException.Reason reason : MemberChangeException.Reason.values()) {
            respond(0, reason.name());
            assertEquals(reason, ((MemberChangeException) failure(members.change(REMOVE))).reason());
        }
    }

    @Test
    void shouldNotRetryAfterATimeout() {
        responses.add(CompletableFuture.failedFuture(new TimeoutException()));
        assertEquals(
                UnavailableException.Reason.TIMED_OUT,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
        assertEquals(1, requests.size());
    }

    /** For example, the leader timed out waiting for its log; the change may still take effect. */
    @Test
    void shouldNotRetryAfterAFailureOnTheLeader() {
        reject(Refusal.Reason.UNSPECIFIED);
        respond(0, MemberChangeException.Reason.NOT_FOUND.name());
        assertEquals(
                UnavailableException.Reason.TIMED_OUT,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
        assertEquals(1, requests.size());
    }

    @Test
    void shouldTimeOutWhenTheChangeIsNeverAppliedLocally() {
        respond(1_000_000, "");
        assertEquals(
                UnavailableException.Reason.TIMED_OUT,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
    }

    @Test
    void shouldFailWithNoLeaderAfterRetrying() {
        raft.leader = 0;
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
    }

    @Test
    void shouldReportMemberProgressOnlyAsLeader() {
        assertEquals(List.of(), members.progress());

        raft.ready = true;
        raft.leader = 1;
        raft.commit = 100;
        raft.commits.put(3L, 7L);
        raft.replication.put(3L, ReplicationState.LAGGING);
        raft.configuration = new Configuration(
                List.of(
                        new Participant(1, "h:1", true),
                        new Participant(2, "h:2", true),
                        new Participant(3, "h:3", false)),
                List.of());

        assertEquals(
                List.of(
                        new MemberProgress(1, true, true, 100),
                        new MemberProgress(2, true, false, 0),
                        new MemberProgress(3, false, true, 7)),
                members.progress());
    }
}
