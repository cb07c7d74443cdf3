package io.cairn.consensus.raftmodel;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ratis.rpc.FollowerLink;
import io.cairn.consensus.transport.RpcMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** A leader's link to one follower over the simulated network. */
final class SimulatedLink implements FollowerLink {
    private final ModelRaft leader;
    private final long follower;
    private final Scheduler thread;
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();

    SimulatedLink(ModelRaft leader, long follower) {
        this.leader = leader;
        this.follower = follower;
        this.thread = leader.time.newScheduler();
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return thread.schedule(delay, task);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Duration timeout) {
        return call(RpcMethod.APPEND_ENTRIES, request, timeout, callee -> callee.follower.requests.append(request));
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request, Duration timeout) {
        return call(RpcMethod.HEARTBEAT, request, timeout, callee -> callee.follower.heartbeat(request));
    }

    @Override
    public CompletableFuture<Void> ping(Duration timeout) {
        return call(RpcMethod.PING, "ping", timeout, callee -> CompletableFuture.completedFuture(true))
                .thenAccept(responded -> {});
    }

    @Override
    public void announce(AppendEntriesRequestProto request) {
        heartbeat(request, Duration.ofSeconds(3));
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request, Duration timeout) {
        return call(RpcMethod.INSTALL_SNAPSHOT, request, timeout, callee -> callee.follower.requests.install(request));
    }

    private <R> CompletableFuture<R> call(
            RpcMethod method, Object request, Duration timeout, Function<ModelRaft, CompletableFuture<R>> handler) {
        CompletableFuture<R> reply =
                leader.call(new ModelRaft.Call<>(follower, method, request, timeout, thread, handler));
        inFlight.removeIf(CompletableFuture::isDone);
        inFlight.add(reply);
        return reply;
    }

    @Override
    public void failed() {}

    @Override
    public void disconnect(Throwable cause) {
        List.copyOf(inFlight).forEach(reply -> reply.completeExceptionally(new IOException("disconnected")));
    }

    @Override
    public void close() {
        thread.close();
    }
}
