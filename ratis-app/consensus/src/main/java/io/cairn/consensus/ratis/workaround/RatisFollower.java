package io.cairn.consensus.ratis.workaround;

import io.cairn.consensus.ratis.storage.TermDurability;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Passes the {@link LeaderRequests} to Ratis, and delays each reply until its term is durable.
 *
 * @param divisions supplies the division, which is Ratis' server for one Raft group. The division is not null once a
 *     request has been admitted, and a snapshot installation replaces it
 * @param appended called after the Raft log may have changed
 */
public record RatisFollower(
        Supplier<@Nullable Division> divisions,
        TermDurability durability,
        InstallRequests installs,
        ApplySignal apply,
        Runnable appended)
        implements LeaderRequests.Follower {
    /**
     * The maximum number of entries in a {@linkplain #isRoutine routine} request. The queue of Ratis' log writer holds
     * far more, so adding these entries does not wait for the disk.
     */
    private static final int ROUTINE_ENTRIES_MAX = 64;

    private Division division() {
        return Objects.requireNonNull(divisions.get());
    }

    @Override
    public long term() {
        return division().getInfo().getCurrentTerm();
    }

    @Override
    public long commitIndex() {
        return division().getRaftLog().getLastCommittedIndex();
    }

    @Override
    public void commit(long index) {
        if (division().getRaftLog().updateCommitIndex(index, term(), false)) {
            apply.signal();
        }
    }

    /** Returns whether a request is small and changes neither the term, the role, the leader nor the configuration. */
    @Override
    public boolean isRoutine(AppendEntriesRequestProto request) {
        DivisionInfo info = division().getInfo();
        return request.getEntriesCount() <= ROUTINE_ENTRIES_MAX
                && info.isFollower()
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

    @Override
    public boolean mayOverlap(AppendEntriesRequestProto request) {
        return LatestConfiguration.mayOverlap(division(), request);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        Division current = division();
        endCampaign(current, request.getLeaderTerm());
        if (request.getEntriesCount() > 0) {
            installs.entriesReceived(request.getLeaderTerm());
        }
        CompletableFuture<AppendEntriesReplyProto> reply = request.getEntriesCount() == 0
                ? current.getRaftServer().appendEntriesAsync(request)
                : VoterRole.append(current, request);
        appended.run();
        writeTerm(request.getLeaderTerm());
        return reply.thenApply(sent -> {
            // Ratis' reply to the first request of a new term still carries this peer's previous term.
            durability.ensure(Math.max(request.getLeaderTerm(), sent.getTerm()));
            return sent;
        });
    }

    /**
     * Writes the current term if an earlier write of it has failed. Ratis raises the term in memory first, and does not
     * repeat the write. No vote of that term is lost, because a vote is sent only after it has been written.
     *
     * @param needed the term that is about to be used
     */
    void writeTerm(long needed) throws IOException {
        if (durability.isDurable(needed)) {
            return;
        }
        Division current = division();
        synchronized (current) {
            // A candidate's election thread writes the term and the vote itself.
            if (!current.getInfo().isCandidate()
                    && current.getRaftLog().loadMetadata().getTerm() < term()) {
                current.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(term(), null));
            }
        }
    }

    /** Stops this peer's campaign before a leader's request is handled. Ratis' election thread raises and writes the
     * term without a lock, so it must have terminated before the request changes the term.
     */
    static void endCampaign(Division division, long leaderTerm) {
        long term = division.getInfo().getCurrentTerm();
        if (division.getInfo().isCandidate() && leaderTerm >= term) {
            RatisInternals.get().follow(division, term).join();
        }
    }

    @Override
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        // Pass Ratis a heartbeat on behalf of the sender, so that Ratis recognizes the sender as its leader.
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request.getServerRequest())
                .setLeaderTerm(request.getLeaderTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build();
        AppendEntriesReplyProto reply = append(heartbeat).join();
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            throw new IOException("rejected a snapshot install from a leader of term " + request.getLeaderTerm()
                    + ", because this peer is in term " + reply.getTerm());
        }
        return installs.handle(request);
    }
}
