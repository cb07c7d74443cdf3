package io.cairn.consensus.ratis.rpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** The leader's connections to one follower, and the thread that runs both their responses and the given tasks. */
public interface FollowerLink extends Executor {
    Future<?> schedule(Duration delay, Runnable task);

    /** Sends a request that normally arrives after the earlier ones. A request that fails may have been executed. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Duration timeout);

    /** Sends a request without entries, which does not wait behind those of {@link #append}. */
    CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request, Duration timeout);

    /** Completes when the follower's port has responded, which involves neither Ratis nor the disk. */
    CompletableFuture<Void> ping(Duration timeout);

    /** Like {@link #heartbeat}, but requests no reply and reports no failure. Call on this link's thread. */
    void announce(AppendEntriesRequestProto request);

    CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request, Duration timeout);

    /** Counts a failure in the metrics. */
    void failed();

    /** Fails the requests in flight. Later ones use new connections. */
    void disconnect(Throwable cause);

    /** Fails all requests and drops later tasks. */
    void close();
}
