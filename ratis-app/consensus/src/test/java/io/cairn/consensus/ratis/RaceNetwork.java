package io.cairn.consensus.ratis;

import io.cairn.consensus.ratis.RaceHistory.Asked;
import io.cairn.consensus.ratis.RaceHistory.Led;
import io.cairn.consensus.ratis.RaceHistory.Message;
import io.cairn.consensus.ratis.rpc.FollowerLink;
import io.cairn.consensus.ratis.rpc.RaftRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The other voters of a {@link Race}. They never respond to a leader.
 *
 * @param answers their response to a candidate, by the candidate's term
 * @param sent records the peer's messages
 */
record RaceNetwork(LongFunction<Answer> answers, Consumer<Message> sent) implements RaftRpc.Network {
    enum Answer {
        GRANT,
        /** Rejects the vote, but still grants the pre-vote. */
        REFUSE,
        NONE
    }

    @Override
    public CompletableFuture<RequestVoteReplyProto> requestVote(RequestVoteRequestProto request, Duration timeout) {
        long term = request.getCandidateTerm();
        Answer answer = answers.apply(term);
        boolean granted = request.getPreVote() || answer == Answer.GRANT;
        if (!request.getPreVote()) {
            sent.accept(new Asked(term, TermIndex.valueOf(request.getCandidateLastEntry()), granted));
        }
        if (answer == Answer.NONE) {
            return CompletableFuture.failedFuture(new IOException("unreachable"));
        }
        RequestVoteReplyProto.Builder reply = RequestVoteReplyProto.newBuilder().setTerm(term);
        reply.getServerReplyBuilder()
                .setRequestorId(request.getServerRequest().getRequestorId())
                .setReplyId(request.getServerRequest().getReplyId())
                .setSuccess(granted);
        return CompletableFuture.completedFuture(reply.build());
    }

    @Override
    public FollowerLink link(RaftPeerId follower) {
        return new SilentLink(new ScheduledThreadPoolExecutor(1, new DiscardPolicy()), sent);
    }

    private record SilentLink(ScheduledExecutorService thread, Consumer<Message> sent) implements FollowerLink {
        @Override
        public void execute(Runnable task) {
            thread.execute(task);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            return thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Duration timeout) {
            return unanswered(request.getLeaderTerm());
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> heartbeat(
                AppendEntriesRequestProto request, Duration timeout) {
            return unanswered(request.getLeaderTerm());
        }

        @Override
        public CompletableFuture<Void> ping(Duration timeout) {
            return new CompletableFuture<>();
        }

        @Override
        public void announce(AppendEntriesRequestProto request) {
            unanswered(request.getLeaderTerm());
        }

        @Override
        public CompletableFuture<InstallSnapshotReplyProto> install(
                InstallSnapshotRequestProto request, Duration timeout) {
            return unanswered(request.getLeaderTerm());
        }

        private <T> CompletableFuture<T> unanswered(long term) {
            sent.accept(new Led(term));
            return new CompletableFuture<>();
        }

        @Override
        public void failed() {}

        @Override
        public void disconnect(Throwable cause) {}

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }
}
