package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.transport.RpcMethod;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** A link over the peer transport, with a client and an event loop of its own. */
record TransportLink(RaftClient client, RaftPeerId follower, Timekeeper roundTrips) implements FollowerLink {
    @Override
    public void execute(Runnable task) {
        try {
            client.transport().thread().execute(task);
        } catch (RejectedExecutionException closed) {
            // Replication to this follower has ended.
        }
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return client.transport().thread().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Duration timeout) {
        return client.send(follower, RpcMethod.APPEND_ENTRIES, request, AppendEntriesReplyProto.parser(), timeout);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request, Duration timeout) {
        Timekeeper.Context roundTrip = roundTrips.time();
        return client.send(follower, RpcMethod.HEARTBEAT, request, AppendEntriesReplyProto.parser(), timeout)
                .thenApply(reply -> {
                    roundTrip.stop();
                    return reply;
                });
    }

    @Override
    public CompletableFuture<Void> ping(Duration timeout) {
        return client.ping(follower, timeout);
    }

    @Override
    public void announce(AppendEntriesRequestProto request) {
        client.sendOneWay(follower, RpcMethod.HEARTBEAT, request);
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request, Duration timeout) {
        return client.send(follower, RpcMethod.INSTALL_SNAPSHOT, request, InstallSnapshotReplyProto.parser(), timeout);
    }

    @Override
    public void failed() {
        client.traffic().failed();
    }

    @Override
    public void disconnect(Throwable cause) {
        client.transport().disconnect(cause);
    }

    @Override
    public void close() {
        client.transport().close();
    }
}
