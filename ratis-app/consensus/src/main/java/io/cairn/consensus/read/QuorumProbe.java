package io.cairn.consensus.read;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.TermRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks whether a majority is reachable from this peer, regardless of who the leader is. Thread-safe. */
public final class QuorumProbe {
    private final long self;
    private final RaftState raft;
    private final PeerCalls calls;

    public QuorumProbe(long self, RaftState raft, PeerCalls calls) {
        this.self = self;
        this.raft = raft;
        this.calls = calls;
    }

    /**
     * Returns whether a majority responded, counting this peer if it votes. Completes within
     * {@link ReadLimits#TERM_TIMEOUT}.
     */
    public CompletableFuture<Boolean> reachesMajority() {
        TermQuorum quorum = new TermQuorum(raft.configuration(), self);
        List<CompletableFuture<Void>> responses = quorum.others(self).stream()
                .map(peer -> responds(peer).thenAccept(responded -> {
                    synchronized (quorum) {
                        quorum.record(peer, responded);
                    }
                }))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(all -> quorum.won());
    }

    private CompletableFuture<Boolean> responds(long peer) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setTerm(TermRequest.getDefaultInstance());
        return calls.quickCall(peer, request, ReadLimits.TERM_TIMEOUT)
                .thenApply(response -> true)
                .exceptionally(silent -> false);
    }
}
