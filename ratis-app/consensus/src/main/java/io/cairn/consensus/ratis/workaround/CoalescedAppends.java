package io.cairn.consensus.ratis.workaround;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive appends of one leader that are written as one request and share its reply. Not thread-safe, except for
 * the reply's future.
 */
final class CoalescedAppends {
    private final CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
    private AppendEntriesRequestProto request;
    private long bytes;

    CoalescedAppends(AppendEntriesRequestProto first) {
        this.request = first;
        this.bytes = first.getSerializedSize();
    }

    /** Adds a request if it continues the others, and returns whether it did. */
    boolean tryJoin(AppendEntriesRequestProto next) {
        if (!isContinuedBy(next)) {
            return false;
        }
        bytes += next.getSerializedSize();
        request = request.toBuilder()
                .setServerRequest(next.getServerRequest())
                .setInitializing(next.getInitializing())
                .setLeaderCommit(Math.max(request.getLeaderCommit(), next.getLeaderCommit()))
                .clearCommitInfos()
                .addAllCommitInfos(next.getCommitInfosList())
                .addAllEntries(next.getEntriesList())
                .build();
        return true;
    }

    private boolean isContinuedBy(AppendEntriesRequestProto next) {
        int count = request.getEntriesCount();
        long end = count == 0
                ? request.getPreviousLog().getIndex()
                : request.getEntries(count - 1).getIndex();
        return next.getLeaderTerm() == request.getLeaderTerm()
                && next.getServerRequest().getCallId()
                        > request.getServerRequest().getCallId()
                && next.hasPreviousLog()
                && next.getPreviousLog().getIndex() == end;
    }

    AppendEntriesRequestProto request() {
        return request;
    }

    /** Returns the size of the requests that were added since the last call. */
    long release() {
        long released = bytes;
        bytes = 0;
        return released;
    }

    CompletableFuture<AppendEntriesReplyProto> reply() {
        return reply;
    }

    void complete(@Nullable AppendEntriesReplyProto result, @Nullable Throwable failure) {
        if (failure == null) {
            reply.complete(result);
        } else {
            reply.completeExceptionally(failure);
        }
    }
}
