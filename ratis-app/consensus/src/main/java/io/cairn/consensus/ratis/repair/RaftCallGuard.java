package io.cairn.consensus.ratis.repair;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.store.model.CrashPoint;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The only way into Ratis for requests of other peers. Ratis 3.3.0 routes them by group alone and assumes that an address
 * always belongs to the same peer, so requests for another identity are rejected here. Replies are held until their term
 * is durable. Thread-safe; methods may wait for the disk and throw {@link IOException} to reject a request.
 */
public final class RaftCallGuard {
    /** The error for calls that arrive too early; a retry may succeed. Other peers compare the text, so it must not change. */
    public static final String NOT_YET = "this peer takes no part in a cluster yet";

    /** Far fewer than the queue of Ratis' log writer holds, so that adding them does not wait for the disk. */
    private static final int ROUTINE_ENTRIES_MAX = 64;

    private final Supplier<@Nullable Division> division;
    private final TermDurability durability;
    private final InstallRequests install;
    private final CandidateOrder order;
    private final BooleanSupplier paused;

    private final RaftLogWrites writes = new RaftLogWrites();
    private final PendingTruncation truncation = new PendingTruncation();

    /**
     * Held while entries enter the log, and while anything depends on its last entry: a vote, the start of a campaign, an
     * install. Ratis adds entries after it has released its own lock. So it could vote for a candidate that lacks them, or be
     * elected without them, and then acknowledge them to the old leader.
     */
    private final Object lastEntry = new Object();

    private volatile @Nullable LongPredicate cutOff;

    /** @param paused whether this peer has no disk space for entries */
    public RaftCallGuard(
            Supplier<@Nullable Division> division,
            TermDurability durability,
            InstallRequests install,
            CandidateOrder order,
            BooleanSupplier paused) {
        this.division = division;
        this.durability = durability;
        this.install = install;
        this.order = order;
        this.paused = paused;
    }

    /** Rejects requests from these peers, by Raft id. For tests of programs that embed a cluster. */
    public void rejectCallsFrom(LongPredicate senders) {
        cutOff = senders;
    }

    private Division admit(RaftRpcRequestProto header) throws IOException {
        Division current = division.get();
        if (current == null || !durability.isOpen()) {
            throw new IOException(NOT_YET);
        }
        if (!current.getId().toByteString().equals(header.getReplyId())) {
            throw new IOException("meant for another identity than " + current.getId());
        }
        LongPredicate senders = cutOff;
        if (senders != null && senders.test(RaftIds.id(RaftPeerId.valueOf(header.getRequestorId())))) {
            throw new IOException("cut off by a test");
        }
        return current;
    }

    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RequestVoteReplyProto reply = vote(request);
        if (!reply.getServerReply().getSuccess()) {
            durability.ensure(reply.getTerm());
            return reply;
        }
        if (request.getPreVote()) {
            order.rival(request);
        }
        durability.ensureVote(reply.getTerm());
        CrashPoint.VOTE_READY.reached();
        return reply;
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        synchronized (lastEntry) {
            Division current = admit(request.getServerRequest());
            OutsideVote outside = new OutsideVote(current, request);
            return outside.applies()
                    ? outside.decide()
                    : current.getRaftServer().requestVote(request);
        }
    }

    public StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request) throws IOException {
        synchronized (lastEntry) {
            truncation.requireNone();
            return admit(request.getServerRequest()).getRaftServer().startLeaderElection(request);
        }
    }

    /** Runs a task, such as the start of a campaign, while no entries are entering the log. */
    public void betweenAppends(Runnable task) {
        synchronized (lastEntry) {
            task.run();
        }
    }

    /** Blocks while a snapshot that has been fetched is installed. */
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        Division current = admit(request.getServerRequest());
        writes.begin(request.getLeaderTerm(), request.getServerRequest().getCallId());
        try {
            synchronized (lastEntry) {
                recognizeLeader(current, request);
                return install.handle(request);
            }
        } finally {
            writes.end();
        }
    }

    /** A heartbeat in the sender's name makes Ratis follow it. */
    private void recognizeLeader(Division current, InstallSnapshotRequestProto request) throws IOException {
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request.getServerRequest())
                .setLeaderTerm(request.getLeaderTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build();
        AppendEntriesReplyProto reply = current.getRaftServer().appendEntries(heartbeat);
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            throw new IOException(
                    "install by a leader of term " + request.getLeaderTerm() + " in term " + reply.getTerm());
        }
        durability.ensure(request.getLeaderTerm());
    }

    /** Whether the request changes neither term, role, leader nor configuration, so that it does not wait for the disk. */
    public boolean isRoutine(AppendEntriesRequestProto request) {
        Division current = division.get();
        if (current == null || request.getEntriesCount() > ROUTINE_ENTRIES_MAX) {
            return false;
        }
        DivisionInfo info = current.getInfo();
        return info.isFollower()
                && durability.isDurable(request.getLeaderTerm())
                && info.getLeaderId() != null
                && info.getCurrentTerm() == request.getLeaderTerm()
                && hasOnlyCommands(request);
    }

    private static boolean hasOnlyCommands(AppendEntriesRequestProto request) {
        for (LogEntryProto entry : request.getEntriesList()) {
            if (!entry.hasStateMachineLogEntry()) {
                return false;
            }
        }
        return true;
    }

    public CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() > 0) {
            throw new IOException("a heartbeat with entries");
        }
        Division current = admit(request.getServerRequest());
        AppendEntriesRequestProto limited = truncation.limit(current.getRaftLog(), request);
        return ReplyExecutor.replyAtOnce(() -> current.getRaftServer().appendEntriesAsync(limited))
                .thenApply(reply -> durable(request, reply));
    }

    /** Rejects the request while an earlier one is in progress, even if it has no entries. */
    public CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        admit(request.getServerRequest());
        return append(request).thenApply(reply -> durable(request, reply));
    }

    /** Ratis replies to the first request of a term with the term before it. */
    private AppendEntriesReplyProto durable(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        durability.ensure(Math.max(request.getLeaderTerm(), reply.getTerm()));
        return reply;
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() > 0 && paused.getAsBoolean()) {
            throw new IOException("not enough disk space for entries");
        }

        writes.begin(request.getLeaderTerm(), request.getServerRequest().getCallId());
        try {
            return submit(request).whenComplete((reply, failure) -> endAppend());
        } catch (IOException | RuntimeException e) {
            endAppend();
            throw e;
        }
    }

    private void endAppend() {
        truncation.end();
        writes.end();
    }

    private CompletableFuture<AppendEntriesReplyProto> submit(AppendEntriesRequestProto request) throws IOException {
        synchronized (lastEntry) {
            // An install may have replaced the division since the request was admitted.
            Division current = admit(request.getServerRequest());
            truncation.begin(current.getRaftLog(), request);
            return VoterRole.append(current, request);
        }
    }
}
