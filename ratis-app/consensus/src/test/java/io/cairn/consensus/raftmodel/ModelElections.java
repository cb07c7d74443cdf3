package io.cairn.consensus.raftmodel;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.model.EntryId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;

/** Models one peer as a candidate and as a voter. The simulation decides when it campaigns. */
public final class ModelElections {
    private record VoteRequest(boolean preVote, long term, long candidate, EntryId last) {}

    private record Vote(long term, boolean granted) {}

    private final ModelRaft raft;
    private final ModelRaftLog raftLog;

    /** Identifies the campaign in progress; null if there is none. */
    private Object campaign;

    ModelElections(ModelRaft raft) {
        this.raft = raft;
        this.raftLog = raft.raftLog;
    }

    public boolean isCandidate() {
        return campaign != null;
    }

    void abandon() {
        campaign = null;
    }

    /** Begins an election if a majority grants a pre-vote. */
    public void campaign() {
        requestVotes(true, this::elect);
    }

    /** Begins an election without a pre-vote. */
    public void elect() {
        Object own = new Object();
        raft.observeTerm(raftLog.term + 1);
        raftLog.vote = raft.id;
        campaign = own;
        raft.storeVote(true).thenRun(() -> {
            if (own.equals(campaign)) {
                requestVotes(false, raft::lead);
            }
        });
    }

    private void requestVotes(boolean preVote, Runnable won) {
        Object own = new Object();
        campaign = own;
        VoteRequest request = new VoteRequest(preVote, raftLog.term, raft.id, last());
        Set<Long> granted = new HashSet<>(Set.of(raft.id));
        Runnable count = () -> {
            if (own.equals(campaign) && raft.configuration().isMajority(granted)) {
                won.run();
            }
        };
        CompletableFuture<?>[] votes = raft.configuration().voterIds().stream()
                .filter(voter -> voter != raft.id)
                .map(voter -> ask(voter, request)
                        .thenAcceptAsync(
                                vote -> {
                                    raft.observeTerm(vote.term());
                                    if (vote.granted() && granted.add(voter)) {
                                        count.run();
                                    }
                                },
                                raft.process))
                .toArray(CompletableFuture[]::new);
        count.run();
        CompletableFuture.allOf(votes)
                .whenComplete((all, failure) -> campaign = own.equals(campaign) ? null : campaign);
    }

    private CompletableFuture<Vote> ask(long voter, VoteRequest request) {
        return raft.call(new ModelRaft.Call<>(
                voter,
                RpcMethod.REQUEST_VOTE,
                request,
                raft.voteTimeout(),
                raft.process,
                callee -> callee.elections.receive(request)));
    }

    /** As in RaftCallGuard, a vote waits for the queue of Raft calls and for the disk, and a pre-vote does not. */
    private CompletableFuture<Vote> receive(VoteRequest request) {
        if (request.preVote()) {
            boolean free = !raft.leads() && (!raft.hearsLeader() || raft.leader() == request.candidate());
            return CompletableFuture.completedFuture(decide(request, free));
        }
        return raft.follower
                .queue
                .submit(() -> vote(request))
                .thenCompose(vote -> vote.granted()
                        ? raft.storeVote(false).thenApply(durable -> vote)
                        : CompletableFuture.completedFuture(vote));
    }

    private Vote vote(VoteRequest request) {
        raft.observeTerm(request.term());
        boolean free = request.term() == raftLog.term && (raftLog.vote == 0 || raftLog.vote == request.candidate());
        Vote vote = decide(request, free);
        if (vote.granted()) {
            raftLog.vote = request.candidate();
        }
        return vote;
    }

    private Vote decide(VoteRequest request, boolean free) {
        EntryId own = last();
        EntryId theirs = request.last();
        boolean upToDate = theirs.term() != own.term() ? theirs.term() > own.term() : theirs.index() >= own.index();
        if (free && upToDate) {
            raft.onVoteGranted();
        }
        return new Vote(raftLog.term, free && upToDate);
    }

    private EntryId last() {
        TermIndex last = raftLog.termIndex(raftLog.next() - 1);
        return last == null ? raft.snapshot() : RaftIds.entryId(last);
    }
}
