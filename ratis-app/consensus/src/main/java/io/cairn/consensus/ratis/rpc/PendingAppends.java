package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.raft.Pipelining;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader send requests without waiting for their replies, although Ratis must get one at a time. Requests that
 * continue the one in progress wait for it, and are then written as one, with one fsync. Thread-safe.
 */
public final class PendingAppends {
    /** Twice what a leader has in flight. More is passed on at once, and so rejected. */
    private static final long BYTES_MAX = 2 * Pipelining.BYTES_MAX;

    /** Several requests joined into one, which share its reply. */
    private static final class Joined {
        final AppendEntriesRequestProto.Builder request;
        final CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        long bytes;

        Joined(AppendEntriesRequestProto first) {
            request = first.toBuilder().clearEntries();
        }

        void add(AppendEntriesRequestProto next) {
            bytes += next.getSerializedSize();
            request.setServerRequest(next.getServerRequest())
                    .setInitializing(next.getInitializing())
                    .setLeaderCommit(Math.max(request.getLeaderCommit(), next.getLeaderCommit()))
                    .clearCommitInfos()
                    .addAllCommitInfos(next.getCommitInfosList())
                    .addAllEntries(next.getEntriesList());
        }
    }

    private final Function<AppendEntriesRequestProto, CompletableFuture<AppendEntriesReplyProto>> handler;
    private final Executor executor;

    /** The last request that is in progress or waiting; null if there is none. */
    private @Nullable AppendEntriesRequestProto last;

    private @Nullable Joined waiting;

    /**
     * @param handler rejects a request while another is in progress; does not throw
     * @param executor hands over the requests that have waited, since Ratis' own threads must not
     */
    public PendingAppends(
            Function<AppendEntriesRequestProto, CompletableFuture<AppendEntriesReplyProto>> handler,
            Executor executor) {
        this.handler = handler;
        this.executor = executor;
    }

    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        boolean first;
        synchronized (this) {
            if (last != null && continues(last, request) && (waiting == null || waiting.bytes < BYTES_MAX)) {
                return join(request);
            }
            first = last == null;
            last = first ? request : last;
        }
        CompletableFuture<AppendEntriesReplyProto> reply = handler.apply(request);
        return first ? reply.whenComplete((done, failure) -> handleWaiting()) : reply;
    }

    private static boolean continues(AppendEntriesRequestProto earlier, AppendEntriesRequestProto request) {
        int count = earlier.getEntriesCount();
        long end = count == 0
                ? earlier.getPreviousLog().getIndex()
                : earlier.getEntries(count - 1).getIndex();
        return request.getLeaderTerm() == earlier.getLeaderTerm()
                && request.getServerRequest().getCallId()
                        > earlier.getServerRequest().getCallId()
                && request.hasPreviousLog()
                && request.getPreviousLog().getIndex() == end;
    }

    private CompletableFuture<AppendEntriesReplyProto> join(AppendEntriesRequestProto request) {
        if (waiting == null) {
            waiting = new Joined(request);
        }
        waiting.add(request);
        last = request;
        return waiting.reply;
    }

    private void handleWaiting() {
        Joined next = takeWaiting();
        if (next == null) {
            return;
        }
        CompletableFuture.completedFuture(next.request.build())
                .thenComposeAsync(handler, executor)
                .whenComplete((reply, failure) -> {
                    handleWaiting();
                    if (failure == null) {
                        next.reply.complete(reply);
                    } else {
                        next.reply.completeExceptionally(failure);
                    }
                });
    }

    private synchronized @Nullable Joined takeWaiting() {
        Joined next = waiting;
        waiting = null;
        last = next == null ? null : last;
        return next;
    }
}
