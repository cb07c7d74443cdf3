package io.cairn.consensus.ratis.rpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * The leader's connections to one follower. A single thread handles the responses on these connections and runs the
 * tasks that are submitted to this executor.
 */
public interface FollowerLink extends Executor {
    Future<?> schedule(Duration delay, Runnable task);

    /**
     * Sends a request. Requests normally arrive in the order in which they were sent. A request that fails may have
     * been executed.
     */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request, Duration timeout);

    /** Sends a request without entries. The request is not queued behind the requests of {@link #append}. */
    CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request, Duration timeout);

    /** Pings the follower's port. The follower responds without involving Ratis or the disk. */
    CompletableFuture<Void> ping(Duration timeout);

    /** Like {@link #heartbeat}, but requests no reply and reports no failure. Call on this link's thread. */
    void announce(AppendEntriesRequestProto request);

    CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request, Duration timeout);

    /** Counts a failure in the metrics. */
    void failed();

    /** Fails the requests in flight. Later requests use new connections. */
    void disconnect(Throwable cause);

    /** Fails all requests and drops later tasks. */
    void close();
}
