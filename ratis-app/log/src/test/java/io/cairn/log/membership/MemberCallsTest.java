package io.cairn.log.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.log.MemberControl.MemberChange;
import io.cairn.log.MemberControl.MemberChangeException;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.AppliedEntries;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.MemberChangeResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.ScriptedLog;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.store.View;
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

    private final ScriptedLog log = new ScriptedLog();
    private final Queue<CompletableFuture<PeerResponse.Builder>> answers = new ArrayDeque<>();
    private final Queue<MemberChange> asked = new ConcurrentLinkedQueue<>();
    private AppliedEntries entries;
    private MemberService own;
    private MemberCalls members;

    @BeforeEach
    void follow() throws IOException {
        entries = new AppliedEntries(directory);
        entries.configuration(List.of(new Participant(1, "h:1", true), new Participant(2, "h:2", true)));
        log.leader = 2;
        PeerCalls calls = new PeerCalls(this::transport, 1, () -> 0, id -> id == 0 ? null : "h:" + id);
        own = new MemberService(
                log,
                entries.store(),
                (command, requester) -> new CompletableFuture<>(),
                calls,
                1,
                Duration.ofSeconds(1));
        members = new MemberCalls(1, log, own, calls, entries.progress().appliedIndex(), entries.store());
    }

    @AfterEach
    void close() {
        own.close();
        entries.close();
    }

    private CompletableFuture<byte[]> transport(String address, byte[] bytes, Duration timeout, boolean quick) {
        try {
            PeerRequest request = PeerRequest.parseFrom(bytes);
            asked.add(MemberService.read(request.getMemberChange()));
            CompletableFuture<PeerResponse.Builder> answer = answers.poll();
            return answer == null
                    ? new CompletableFuture<>()
                    : answer.thenApply(
                            a -> a.setResponder(request.getTarget()).build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private void refuse(Refusal.Reason reason) {
        answers.add(CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(reason))));
    }

    private void answer(long index, String refusal) {
        answers.add(CompletableFuture.completedFuture(PeerResponse.newBuilder()
                .setMemberChange(
                        MemberChangeResponse.newBuilder().setIndex(index).setRefusal(refusal))));
    }

    private static Throwable failure(CompletableFuture<View> change) {
        return assertThrows(CompletionException.class, change::join).getCause();
    }

    @Test
    void shouldAnswerWhenTheChangeCanBeSeenHere() {
        answer(entries.last() + 1, "");
        CompletableFuture<View> change = members.change(REMOVE);
        assertFalse(change.isDone());
        entries.put();
        change.join().close();
        assertEquals(List.of(REMOVE), List.copyOf(asked));
    }

    @Test
    void shouldAskAgainWhatHadNoEffect() {
        refuse(Refusal.Reason.NOT_LEADER);
        refuse(Refusal.Reason.TOO_BUSY);
        answer(1, "");
        members.change(REMOVE).join().close();
        assertEquals(List.of(REMOVE, REMOVE, REMOVE), List.copyOf(asked));
    }

    @Test
    void shouldNotWaitToSeeItsOwnEnd() {
        answer(1_000_000, "");
        members.change(new MemberChange.Remove(1)).join().close();
    }

    @Test
    void shouldSayWhatTheLeaderSaid() {
        for (MemberChangeException.Reason reason : MemberChangeException.Reason.values()) {
            answer(0, reason.name());
            assertEquals(reason, ((MemberChangeException) failure(members.change(REMOVE))).reason());
        }
    }

    @Test
    void shouldNotAskAgainWhatMayHaveHappened() {
        answers.add(CompletableFuture.failedFuture(new TimeoutException()));
        assertEquals(
                UnavailableException.Reason.TIMED_OUT,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
        assertEquals(1, asked.size());
    }

    /** For example, the leader timed out waiting for its log; the change may still take effect. */
    @Test
    void shouldNotAskAgainWhatFailedThere() {
        refuse(Refusal.Reason.UNSPECIFIED);
        answer(0, MemberChangeException.Reason.NOT_FOUND.name());
        assertEquals(
                UnavailableException.Reason.OUTCOME_LOST,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
        assertEquals(1, asked.size());
    }

    @Test
    void shouldSayAfterAWhileThatNobodyLeads() {
        log.leader = 0;
        assertEquals(
                UnavailableException.Reason.NO_LEADER,
                ((UnavailableException) failure(members.change(REMOVE))).reason());
    }
}
