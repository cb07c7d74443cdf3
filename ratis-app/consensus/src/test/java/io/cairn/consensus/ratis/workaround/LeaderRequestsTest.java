package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.raft.Pipelining;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
    private record Handled(AppendEntriesRequestProto request, CompletableFuture<AppendEntriesReplyProto> reply) {}

    private final List<Handled> handled = new ArrayList<>();
    private final RaftCallQueue queue = new RaftCallQueue(Runnable::run);
    private final LeaderRequests requests = new LeaderRequests(queue, new Follower());
    private long callId;
    private long term = 1;
    private long commit;
    private boolean overlapping;

    private final class Follower implements LeaderRequests.Follower {
        @Override
        public long term() {
            return term;
        }

        @Override
        public long commitIndex() {
            return commit;
        }

        @Override
        public void commit(long index) {
            commit = index;
        }

        @Override
        public boolean isRoutine(AppendEntriesRequestProto request) {
            return true;
        }

        @Override
        public boolean mayOverlap(AppendEntriesRequestProto request) {
            return overlapping;
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            handled.add(new Handled(request, new CompletableFuture<>()));
            return handled.get(handled.size() - 1).reply();
        }

        @Override
        public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) {
            return InstallSnapshotReplyProto.getDefaultInstance();
        }
    }

    private AppendEntriesRequestProto.Builder request(long previous, int entries, int entryBytes) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(++callId))
                .setLeaderTerm(term)
                .setPreviousLog(TermIndexProto.newBuilder().setIndex(previous));
        for (int i = 1; i <= entries; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setIndex(previous + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setLogData(ByteString.copyFrom(new byte[entryBytes]))));
        }
        return request;
    }

    private CompletableFuture<AppendEntriesReplyProto> append(long previous, int entries) {
        return requests.append(request(previous, entries, 0).build());
    }

    /** Completes the request that is being handled. */
    private void sync() {
        Handled last = handled.get(handled.size() - 1);
        long match = last.request().getPreviousLog().getIndex() + last.request().getEntriesCount();
        last.reply()
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setMatchIndex(match)
                        .build());
    }

    @Test
    void shouldJoinWhatArrivesDuringAWrite() {
        append(0, 1);
        List<CompletableFuture<AppendEntriesReplyProto>> replies = List.of(
                append(1, 2),
                requests.append(request(3, 0, 0).setLeaderCommit(3).build()),
                requests.append(request(3, 1, 0).setLeaderCommit(2).build()));
        assertEquals(1, handled.size());

        sync();
        callId--;
        assertEquals(request(1, 3, 0).setLeaderCommit(3).build(), handled.get(1).request());
        assertTrue(replies.stream().noneMatch(CompletableFuture::isDone));

        handled.get(1).reply().completeExceptionally(new IOException("disk"));
        assertTrue(replies.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        append(4, 1);
        assertEquals(3, handled.size(), "it is idle again");
    }

    @Test
    void shouldHandleWhatDoesNotContinueOneAtATime() {
        append(0, 1);
        append(0, 1);
        append(2, 1);
        requests.append(request(3, 1, 0).setLeaderTerm(9).build());
        for (int count = 1; count <= 4; count++) {
            assertEquals(count, handled.size());
            sync();
        }
    }

    @Test
    void shouldRejectARequestThatALaterOneHasOvertaken() {
        AppendEntriesRequestProto delayed = request(1, 1, 0).build();
        append(0, 1);
        sync();
        assertTrue(requests.append(delayed).isCompletedExceptionally());
    }

    @Test
    void shouldRunOtherCallsOnlyBetweenAppends() {
        append(0, 1);
        CompletableFuture<Integer> vote = queue.submit(handled::size);
        append(1, 1);
        assertFalse(vote.isDone());
        sync();
        assertEquals(1, vote.join());
        assertEquals(2, handled.size());
    }

    @Test
    void shouldContinueAfterACallHasFailed() {
        assertTrue(queue.submit(() -> {
                    throw new IOException("disk");
                })
                .isCompletedExceptionally());
        assertFalse(queue.isBusy());
    }

    @Test
    void shouldBoundTheBytesThatWait() {
        int entryBytes = (int) Pipelining.BYTES_MAX;
        for (int previous = 0; previous < 3; previous++) {
            assertFalse(
                    requests.append(request(previous, 1, entryBytes).build()).isDone());
        }
        assertTrue(append(3, 1).isCompletedExceptionally());
        sync();
        assertFalse(append(3, 1).isDone());
    }

    @Test
    void shouldBoundTheCallsThatWait() {
        append(0, 1);
        for (int i = 0; i < RaftCallQueue.WAITING_MAX; i++) {
            assertFalse(queue.submit(() -> true).isDone());
        }
        int entryBytes = (int) LeaderRequests.WAITING_BYTES_MAX;
        assertTrue(requests.append(request(1, 1, entryBytes).build()).isCompletedExceptionally());
        sync();
        assertFalse(append(2, 1).isDone(), "the rejected request neither counts nor is joined");
    }

    @Test
    void shouldAnswerAHeartbeatDuringAWriteAndCommitOnlyWhatItHasAcknowledged() {
        append(0, 2);
        sync();
        append(2, 1);
        AppendEntriesReplyProto reply =
                requests.heartbeat(request(3, 0, 0).setLeaderCommit(3).build()).getNow(null);
        assertEquals(2, commit);
        assertEquals(2, reply.getFollowerCommit());
        assertEquals(-1, reply.getMatchIndex());
    }

    /** The write in progress may be replacing the entries that were acknowledged to the earlier leader. */
    @Test
    void shouldNotCommitWhatItHasAcknowledgedToAnEarlierLeader() {
        append(0, 2);
        sync();
        term++;
        append(0, 2);
        assertTrue(
                requests.heartbeat(request(2, 0, 0).setLeaderCommit(2).build()).isDone());
        assertEquals(0, commit);
    }

    /** Entry 3 could be a configuration, which Ratis would not use while it handles the repeated entry 2. */
    @Test
    void shouldNotCommitDuringAnAppendThatRepeatsEntries() {
        append(0, 3);
        sync();
        overlapping = true;
        CompletableFuture<AppendEntriesReplyProto> reply =
                requests.append(request(1, 1, 0).setLeaderCommit(3).build());
        assertTrue(
                requests.heartbeat(request(3, 0, 0).setLeaderCommit(3).build()).isDone());
        assertEquals(0, commit);
        assertEquals(-1, handled.get(1).request().getLeaderCommit());

        sync();
        assertEquals(2, commit, "the request verifies only the entries up to its last one");
        assertEquals(2, reply.join().getFollowerCommit());
    }

    @Test
    void shouldNotCommitAnOverlappingAppendThatRatisRejects() {
        overlapping = true;
        requests.append(request(1, 1, 0).setLeaderCommit(2).build());
        handled.get(0)
                .reply()
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.INCONSISTENCY)
                        .setMatchIndex(2)
                        .build());
        assertEquals(0, commit);
    }

    @Test
    void shouldQueueAHeartbeatThatChangesTheTerm() {
        append(0, 1);
        requests.heartbeat(request(1, 0, 0).setLeaderTerm(term + 1).build());
        assertEquals(1, handled.size());
        sync();
        assertEquals(2, handled.size());
    }
}
