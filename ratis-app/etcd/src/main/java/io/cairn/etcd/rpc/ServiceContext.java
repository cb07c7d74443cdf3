package io.cairn.etcd.rpc;

import io.cairn.log.Proposals;
import io.cairn.log.Reads;
import io.cairn.statemachine.store.View;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** What the gRPC services share. Thread-safe. */
public record ServiceContext(PeerInfo peer, Proposals proposals, Reads reads, RequestLimits limits, Replies replies) {
    public ServiceContext withProposals(Proposals other) {
        return new ServiceContext(peer, other, reads, limits, replies);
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
