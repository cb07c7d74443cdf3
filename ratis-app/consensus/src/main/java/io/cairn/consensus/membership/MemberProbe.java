package io.cairn.consensus.membership;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.TermRequest;
import io.cairn.protocol.TermResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Checks whether a membership change or a leadership transfer can rely on a member. The member must be
 * {@linkplain MemberChanges#replication in sync}, and must also respond to a call now. The call is needed because a
 * script can stop or move one peer and then change another before the leader notices that the first is gone.
 * Thread-safe; never blocks.
 */
record MemberProbe(MemberChanges raft, PeerCalls calls) {
    /**
     * How long a request waits for a member that {@linkplain #isCatchingUp is catching up}. The wait counts toward the
     * request's timeout of 7 s.
     */
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    /** The timeout of the call to the member. Only a peer that hangs takes this long. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private static final String SILENT = "does not respond";

    /** Returns whether the member may be in sync soon, for example after an election or a burst of writes. */
    boolean isCatchingUp(long id) {
        ReplicationState state = raft.replication(id);
        return state == ReplicationState.UNKNOWN || state == ReplicationState.LAGGING;
    }

    /**
     * Completes with the reason why the member is unavailable, as a clause that follows its name; empty if it is
     * available.
     */
    CompletableFuture<Optional<String>> check(long id) {
        return check(id, response -> Optional.empty());
    }

    /** Like {@link #check(long)}, with a further check of the response of a member that is otherwise available. */
    CompletableFuture<Optional<String>> check(long id, Function<TermResponse, Optional<String>> further) {
        Optional<String> known = cause(raft.replication(id));
        if (known.isPresent() || id == raft.leader()) {
            return CompletableFuture.completedFuture(known);
        }
        PeerRequest.Builder request = PeerRequest.newBuilder().setTerm(TermRequest.getDefaultInstance());
        return calls.among(raft.configuration())
                .quickCall(id, request, CALL_TIMEOUT)
                .thenApply(PeerResponse::getTerm)
                .thenApply(response -> cause(response).or(() -> further.apply(response)))
                .exceptionally(failure -> Optional.of(SILENT))
                .completeOnTimeout(Optional.of(SILENT), CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Optional<String> cause(TermResponse response) {
        if (response.getStopping()) {
            return Optional.of("is shutting down");
        }
        return response.getApplyStalled() ? Optional.of("has stopped applying entries") : Optional.empty();
    }

    static Optional<String> cause(ReplicationState state) {
        return switch (state) {
            case IN_SYNC -> Optional.empty();
            case LAGGING -> Optional.of("lags behind the leader");
            case STALLED -> Optional.of("answers heartbeats without acknowledging entries");
            case NEEDS_SNAPSHOT -> Optional.of("has yet to receive a snapshot");
            case NO_SPACE -> Optional.of("has no disk space for entries");
            case UNREACHABLE -> Optional.of(SILENT);
            case UNKNOWN -> Optional.of("has not caught up with this leader yet");
        };
    }
}
