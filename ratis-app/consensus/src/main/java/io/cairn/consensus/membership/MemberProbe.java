package io.cairn.consensus.membership;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.TermRequest;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the members that a change may count on. A recent response to the leader is not enough: a script that stops or
 * moves one peer and then changes another takes less time than the leader needs to miss the first.
 *
 * @param aliveMillis peers silent for longer than this count as down, and are not called
 */
record MemberProbe(MemberChanges raft, PeerCalls calls, long aliveMillis) {
    /** What the 7 s request timeout leaves beside one step of a change. Only a peer that hangs takes that long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * Returns the leader and the members that respond now at their configured addresses, and are not shutting down.
     * Blocks, with a timeout.
     */
    Set<Long> alive() {
        Configuration now = raft.configuration();
        Map<Long, CompletableFuture<Boolean>> responses = now.current().stream()
                .map(Participant::id)
                .collect(Collectors.toMap(Function.identity(), id -> responds(now, id)));
        return responses.entrySet().stream()
                .filter(response -> response.getValue().join())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private CompletableFuture<Boolean> responds(Configuration now, long id) {
        if (id == raft.leader()) {
            return CompletableFuture.completedFuture(true);
        }
        if (raft.silentMillis(id) > aliveMillis) {
            return CompletableFuture.completedFuture(false);
        }
        PeerRequest.Builder request = PeerRequest.newBuilder().setTerm(TermRequest.getDefaultInstance());
        return calls.among(now)
                .quickCall(id, request, TIMEOUT)
                .handle((response, failure) ->
                        failure == null && !response.getTerm().getStopping())
                .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
