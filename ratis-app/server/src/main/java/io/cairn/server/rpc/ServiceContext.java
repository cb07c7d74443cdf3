package io.cairn.server.rpc;

import com.google.protobuf.MessageLite;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.TooStaleException;
import io.cairn.store.View;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The dependencies that all gRPC services share. Thread-safe. */
public record ServiceContext(PeerInfo peer, Proposals proposals, Reads reads, RequestLimits limits, Replies replies) {
    public ServiceContext withProposals(Proposals other) {
        return new ServiceContext(peer, other, reads, limits, replies);
    }

    /**
     * Returns a response header.
     *
     * @param revision the store's revision, never the requested one; 0 in responses about the cluster
     */
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(peer.clusterId())
                .setMemberId(peer.memberId())
                .setRevision(revision)
                .setRaftTerm(peer.term())
                .build();
    }

    /**
     * Fails the call if its request, which is meant for the Raft log, is invalid or too large. Returns whether it
     * failed the call.
     *
     * @param invalid the result of the request's own validation, which comes before the size limit
     */
    public boolean rejectIfInvalid(StreamObserver<?> call, @Nullable ApiError invalid, MessageLite request) {
        ApiError error = invalid != null ? invalid : limits.checkSize(request);
        if (error != null) {
            call.onError(error.exception());
        }
        return error != null;
    }

    /** Returns a view at the consistency level that the current call requests. */
    public CompletableFuture<View> view(boolean serializable) {
        Duration atMost = MaxStaleness.ofCall();
        if (!serializable) {
            return reads.linearizable();
        }
        return atMost != null ? reads.fresh(atMost) : CompletableFuture.completedFuture(reads.local());
    }

    /**
     * Like {@link #view(boolean)}, for a read at a specific revision. A client may have learned the revision from a
     * peer that is ahead of this peer. The view therefore includes the revision if it was committed when the call
     * began. Fails with UNAVAILABLE if this peer cannot ensure that.
     *
     * @param revision the highest revision that the read requests; 0 or less for none
     */
    public CompletableFuture<View> view(boolean serializable, long revision) {
        CompletableFuture<View> view = view(serializable);
        return serializable && revision > 0 ? view.thenCompose(local -> catchUp(local, revision)) : view;
    }

    private CompletableFuture<View> catchUp(View local, long revision) {
        if (local.revision() >= revision) {
            return CompletableFuture.completedFuture(local);
        }
        local.close();
        // This is as strong as a linearizable read, but gives up sooner, so that the client can try another peer.
        return reads.fresh(Duration.ZERO)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.unwrapped(failure) instanceof TooStaleException ? unconfirmed(revision) : failure));
    }

    private static StatusRuntimeException unconfirmed(long revision) {
        return Status.UNAVAILABLE
                .withDescription("cairn: this peer has not applied revision " + revision
                        + " and cannot confirm that it exists; try another peer")
                .asRuntimeException();
    }

    /** Responds on a read thread, from a view that includes every write acknowledged so far. */
    public <R> void linearizable(StreamObserver<R> call, Function<View, R> response) {
        replies.respond(reads.linearizable(), replies.reader(), call, response);
    }

    /** Responds on a read thread, from this peer's local state. */
    public <R> void local(StreamObserver<R> call, Function<View, R> response) {
        replies.respond(reads::local, replies.reader(), call, response);
    }
}
