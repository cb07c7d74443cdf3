package io.cairn.consensus.ratis.rpc;

import static org.junit.jupiter.api.Assertions.*;

import io.cairn.consensus.raft.Pipelining;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class PendingAppendsTest {
    private record Handled(AppendEntriesRequestProto request, CompletableFuture<AppendEntriesReplyProto> reply) {}

    private final List<Handled> handled = new ArrayList<>();
    private final PendingAppends appends = new PendingAppends(this::handle, Runnable::run);
    private long callId;

    private CompletableFuture<AppendEntriesReplyProto> handle(AppendEntriesRequestProto request) {
        Handled next = new Handled(request, new CompletableFuture<>());
        handled.add(next);
        return next.reply();
    }

    private AppendEntriesRequestProto.Builder request(long previous, int entries, int entryBytes) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(++callId))
                .setPreviousLog(TermIndexProto.newBuilder().setIndex(previous));
        for (int i = 1; i <= entries; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setIndex(previous + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setLogData(ByteString.copyFrom(new byte[entryBytes]))));
        }
        return request;
    }

    @Test
    void shouldJoinWhatArrivesDuringAWrite() {
        appends.append(request(0, 1, 0).build());
        List<CompletableFuture<AppendEntriesReplyProto>> replies = List.of(
                appends.append(request(1, 2, 0).build()),
                appends.append(request(3, 0, 0).setLeaderCommit(3).build()),
                appends.append(request(3, 1, 0).setLeaderCommit(2).build()));
        assertEquals(1, handled.size());

        handled.get(0).reply().complete(AppendEntriesReplyProto.getDefaultInstance());

        callId--;
        assertEquals(request(1, 3, 0).setLeaderCommit(3).build(), handled.get(1).request());
        assertTrue(replies.stream().noneMatch(CompletableFuture::isDone));
        handled.get(1).reply().completeExceptionally(new IOException("disk"));
        assertTrue(replies.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        appends.append(request(4, 1, 0).build());
        assertEquals(3, handled.size(), "it is idle again");
    }

    @Test
    void shouldPassOnWhatDoesNotContinue() {
        AppendEntriesRequestProto delayed = request(1, 1, 0).build();
        appends.append(request(0, 1, 0).build());

        appends.append(delayed);
        appends.append(request(0, 1, 0).build());
        appends.append(request(2, 1, 0).build());
        appends.append(request(1, 1, 0).setLeaderTerm(9).build());

        assertEquals(5, handled.size());
    }

    @Test
    void shouldBoundWhatWaits() {
        int entryBytes = (int) Pipelining.BYTES_MAX;
        for (int previous = 0; previous < 3; previous++) {
            appends.append(request(previous, 1, entryBytes).build());
        }
        assertEquals(1, handled.size());

        appends.append(request(3, 1, 0).build());

        assertEquals(2, handled.size());
    }
}
