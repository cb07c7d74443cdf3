package io.cairn.consensus.ratis.workaround;

import io.cairn.consensus.raft.Pipelining;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Passes a leader's requests through the {@link RaftCallQueue}. Appends that wait there are merged and share one sync.
 * Heartbeats do not wait, because a slow disk would then look like a dead peer. Indexes are in Ratis' numbering.
 * Thread-safe.
 */
public final class LeaderRequests {
    /**
     * The maximum bytes that wait in the queue, which is twice what a leader has in flight. Further appends are
     * rejected.
     */
    static final long WAITING_BYTES_MAX = 2 * Pipelining.BYTES_MAX;

    private static final TermIndex NOTHING_ACKNOWLEDGED = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);

    /** The follower that the requests are for. Only the queue calls {@link #append} and {@link #install}. */
    public interface Follower {
        long term();

        long commitIndex();

        /** Raises the commit index, but not beyond what is on disk. */
        void commit(long index);

        /** Returns whether {@link #append} would return without waiting for the disk. */
        boolean isRoutine(AppendEntriesRequestProto request);

        /** Returns whether the request may repeat or replace entries of the Raft log. */
        boolean mayOverlap(AppendEntriesRequestProto request);

        /** Handles an append or a heartbeat. The reply completes when the entries and the term are on disk. */
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** Blocks while a snapshot is installed. */
        InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException;
    }

    private final RaftCallQueue queue;
    private final Follower follower;

    /**
     * The newest append that has not begun, or null if there is none. Both this field and {@link #waitingBytes} are
     * guarded by {@code this}.
     */
    private @Nullable CoalescedAppends waiting;

    private long waitingBytes;

    /** The term and the call id of the newest append or install. Confined to the queue. */
    private long latestTerm;

    private long latestCallId;

    /**
     * The term of a leader, and the last index up to which this follower has that leader's entries on disk. It is reset
     * before an overlapping append, so that no heartbeat commits entries during that append.
     */
    private volatile TermIndex acknowledged = NOTHING_ACKNOWLEDGED;

    /** Held while a heartbeat commits {@link #acknowledged} entries, and while that field is reset. */
    private final Object commitLock = new Object();

    public LeaderRequests(RaftCallQueue queue, Follower follower) {
        this.queue = queue;
        this.follower = follower;
    }

    /** Handles a request in the order of its connection, even if it has no entries. */
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        CoalescedAppends appends;
        synchronized (this) {
            if (waitingBytes >= WAITING_BYTES_MAX) {
                return CompletableFuture.failedFuture(new IOException("too many entries are waiting for the disk"));
            }
            waitingBytes += request.getSerializedSize();
            if (waiting != null && waiting.tryJoin(request)) {
                return waiting.reply();
            }
            appends = new CoalescedAppends(request);
            waiting = appends;
        }
        queue.submit(() -> write(take(appends)), () -> follower.isRoutine(take(appends)))
                .whenComplete((reply, failure) -> {
                    // If the queue rejected the call, take() may not have run yet. Call it to release the waiting
                    // bytes.
                    take(appends);
                    appends.complete(reply, failure);
                });
        return appends.reply();
    }

    /** Stops merging further requests into these appends, and returns them as one request. Idempotent. */
    private synchronized AppendEntriesRequestProto take(CoalescedAppends appends) {
        if (waiting == appends) {
            waiting = null;
        }
        waitingBytes -= appends.release();
        return appends.request();
    }

    private CompletableFuture<AppendEntriesReplyProto> write(AppendEntriesRequestProto request) throws IOException {
        requireInOrder(request.getLeaderTerm(), request.getServerRequest());
        CompletableFuture<AppendEntriesReplyProto> written =
                follower.mayOverlap(request) ? appendThenCommit(request) : follower.append(request);
        return written.thenApply(reply -> {
            if (reply.getResult() == AppendResult.SUCCESS && request.getEntriesCount() > 0) {
                acknowledged = TermIndex.valueOf(request.getLeaderTerm(), reply.getMatchIndex());
            }
            return reply;
        });
    }

    /**
     * Keeps the commit index from advancing until an overlapping append is complete. During such an append, Ratis uses
     * an outdated configuration (see {@link LatestConfiguration}), so this peer could otherwise apply a configuration
     * that Raft does not use yet.
     */
    private CompletableFuture<AppendEntriesReplyProto> appendThenCommit(AppendEntriesRequestProto request)
            throws IOException {
        synchronized (commitLock) {
            acknowledged = NOTHING_ACKNOWLEDGED;
        }
        AppendEntriesRequestProto withoutCommit =
                request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
        return follower.append(withoutCommit).thenApply(reply -> {
            if (reply.getResult() != AppendResult.SUCCESS) {
                return reply;
            }
            follower.commit(Math.min(request.getLeaderCommit(), reply.getMatchIndex()));
            return reply.toBuilder().setFollowerCommit(follower.commitIndex()).build();
        });
    }

    /**
     * Rejects a request that the network has delayed. Ratis would activate any Raft configuration in that request, and
     * lose all later configurations.
     */
    private void requireInOrder(long term, RaftRpcRequestProto header) throws IOException {
        if (term == latestTerm && header.getCallId() < latestCallId) {
            throw new IOException("overtaken by a later request");
        }
        if (term >= latestTerm) {
            latestTerm = term;
            latestCallId = header.getCallId();
        }
    }

    public CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request) {
        return queue.submit(() -> {
            requireInOrder(request.getLeaderTerm(), request.getServerRequest());
            return follower.install(request);
        });
    }

    /** Handles a request without entries, which may overtake appends. */
    public CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) {
        // The commit index is read before the term, so that it cannot cover the entries of a later leader.
        long commit = follower.commitIndex();
        if (queue.isBusy() && request.getLeaderTerm() == follower.term()) {
            return CompletableFuture.completedFuture(respondWithoutRatis(request, commit));
        }
        return queue.submit(() -> follower.append(request), () -> follower.isRoutine(request));
    }

    /**
     * Responds to a heartbeat while the queue is busy. It commits only entries that this follower has acknowledged to
     * the same leader. That is safe whatever the queue is doing, because those entries are on disk and came from that
     * leader, and no later leader replaces a committed entry.
     */
    private AppendEntriesReplyProto respondWithoutRatis(AppendEntriesRequestProto heartbeat, long commitBefore) {
        long commit = commitBefore;
        synchronized (commitLock) {
            TermIndex onDisk = acknowledged;
            if (onDisk.getTerm() == heartbeat.getLeaderTerm()) {
                commit = Math.max(commit, Math.min(heartbeat.getLeaderCommit(), onDisk.getIndex()));
            }
            if (commit > commitBefore) {
                follower.commit(commit);
            }
        }
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(replyTo(heartbeat.getServerRequest(), true))
                .setResult(AppendResult.SUCCESS)
                .setIsHearbeat(true)
                .setTerm(heartbeat.getLeaderTerm())
                .setFollowerCommit(Math.min(commit, follower.commitIndex()))
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    static RaftRpcReplyProto replyTo(RaftRpcRequestProto header, boolean success) {
        return RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(header.getReplyId())
                .setRaftGroupId(header.getRaftGroupId())
                .setCallId(header.getCallId())
                .setSuccess(success)
                .build();
    }
}
