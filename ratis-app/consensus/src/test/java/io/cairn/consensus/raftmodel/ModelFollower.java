package io.cairn.consensus.raftmodel;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.workaround.LeaderRequests;
import io.cairn.consensus.ratis.workaround.RaftCallQueue;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Models how Ratis 3.3.1 handles a leader's requests, including the quirks that Cairn guards against. The guards in
 * front of it, {@link RaftCallQueue} and {@link LeaderRequests}, are real. Indices count from 0.
 */
public final class ModelFollower implements LeaderRequests.Follower {
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;
    /** If false, other requests can overtake a heartbeat, which tests that the leader does not rely on the queue. */
    public boolean queuesHeartbeats = true;

    final RaftCallQueue queue;
    final LeaderRequests requests;
    private final ModelRaft raft;
    private final ModelRaftLog raftLog;
    private int syncs;

    ModelFollower(ModelRaft raft) {
        this.raft = raft;
        this.raftLog = raft.raftLog;
        this.queue = new RaftCallQueue(task -> raft.switchThread(false, task));
        this.requests = new LeaderRequests(queue, this);
    }

    CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) {
        return queuesHeartbeats ? requests.heartbeat(request) : append(request);
    }

    /** Returns whether a leader's entries are waiting for the disk. */
    public boolean isSyncing() {
        return syncs > 0;
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public void commit(long index) {
        raft.commitUpTo(index);
    }

    @Override
    public boolean isRoutine(AppendEntriesRequestProto request) {
        return request.getLeaderTerm() == raft.term();
    }

    @Override
    public boolean mayOverlap(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            return false;
        }
        long first = request.getEntries(0).getIndex();
        return first < raftLog.next() && first > raft.commitIndex();
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        if (lacksPrevious(request)) {
            return CompletableFuture.failedFuture(new IOException("the entries have no previous entry"));
        }
        long leader = sender(request.getServerRequest());
        AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder()
                .setTerm(raft.term())
                .setFollowerCommit(raft.commitIndex())
                .setMatchIndex(NONE);
        if (request.getLeaderTerm() < raft.term()) {
            return CompletableFuture.completedFuture(reply.setResult(AppendResult.NOT_LEADER)
                    .setNextIndex(raftLog.next())
                    .build());
        }
        raft.follow(leader, request.getLeaderTerm());
        long hint = inconsistency(request);
        if (hint != NONE) {
            return CompletableFuture.completedFuture(reply.setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(hint)
                    .build());
        }
        CompletableFuture<AppendEntriesReplyProto> result = new CompletableFuture<>();
        // Ratis finishes on another thread and outside its lock, so a request from another leader may run in between.
        Runnable finish =
                () -> raft.switchThread(request.getEntriesCount() == 0, () -> result.complete(succeed(request, reply)));
        if (write(request.getEntriesList())) {
            syncs++;
            raft.sync(() -> {
                syncs--;
                finish.run();
            });
        } else {
            finish.run();
        }
        return result;
    }

    /** Ratis accepts entries without a previous entry only at index 0, and directly after this peer's snapshot. */
    private boolean lacksPrevious(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog() || request.getEntriesCount() == 0) {
            return false;
        }
        long first = request.getEntries(0).getIndex();
        return first != 0 && first != raft.snapshot().index();
    }

    /** The index that the leader should continue from, or {@link #NONE} if the request is acceptable. */
    private long inconsistency(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() > 0 && request.getEntries(0).getIndex() <= raft.commitIndex()) {
            return raft.commitIndex() + 1;
        }
        if (request.hasPreviousLog() && !contains(TermIndex.valueOf(request.getPreviousLog()))) {
            return Math.min(raftLog.next(), request.getPreviousLog().getIndex());
        }
        return NONE;
    }

    private boolean contains(TermIndex entry) {
        EntryId entryId = RaftIds.entryId(entry);
        return entry.equals(raftLog.termIndex(entry.getIndex())) || entryId.equals(raft.snapshot());
    }

    /**
     * Returns whether anything was written. Does not wait for entries that already exist, even if they are unsynced.
     */
    private boolean write(List<LogEntryProto> entries) {
        boolean written = false;
        for (LogEntryProto entry : entries) {
            LogEntryProto own = raftLog.get(entry.getIndex());
            if (own != null && own.getTerm() == entry.getTerm()) {
                continue;
            }
            if (own != null) {
                raft.truncate(entry.getIndex());
            }
            raft.write(entry);
            written = true;
        }
        return written;
    }

    private AppendEntriesReplyProto succeed(AppendEntriesRequestProto request, AppendEntriesReplyProto.Builder reply) {
        int count = request.getEntriesCount();
        // Without a previous entry, Ratis takes the first entry of the log as verified.
        long commit =
                Math.min(request.getLeaderCommit(), request.getPreviousLog().getIndex() + count);
        long before = raft.commitIndex();
        raft.commitUpTo(commit);
        // Ratis reports the commit index that it received, even if it has committed less because a sync is pending.
        long reported = raft.commitIndex() > before ? commit : before;
        raft.onCommitReported(reported);
        long match = count == 0 ? NONE : request.getEntries(count - 1).getIndex();
        return reply.setResult(AppendResult.SUCCESS)
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                .setFollowerCommit(reported)
                .setMatchIndex(match)
                .setNextIndex(count == 0 ? raftLog.next() : match + 1)
                .build();
    }

    @Override
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        if (request.getLeaderTerm() < raft.term()) {
            throw new IOException("rejected a snapshot install from a leader of an older term");
        }
        raft.follow(sender(request.getServerRequest()), request.getLeaderTerm());
        return raft.install(request);
    }

    private static long sender(RaftRpcRequestProto header) {
        return RaftIds.id(RaftPeerId.valueOf(header.getRequestorId()));
    }
}
