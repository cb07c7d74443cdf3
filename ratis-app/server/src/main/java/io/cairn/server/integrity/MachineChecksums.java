package io.cairn.server.integrity;

import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.ChecksumRequest;
import io.cairn.protocol.ChecksumResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** Determines whether the state machine caused a difference in the members' data. Thread-safe and non-blocking. */
record MachineChecksums(Store store, PeerNetwork network) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Returns whether a member's response for this entry shows that its state machine has made different changes. */
    boolean differ(long index, ChecksumResponse theirs) {
        OptionalInt own = store.machineChecksums().after(index);
        return theirs.hasChecksum() && own.isPresent() && own.getAsInt() != theirs.getMachineChecksum();
    }

    /**
     * Queries all members, and completes with whether the state machine of any member has made different changes. Never
     * fails.
     */
    CompletableFuture<Boolean> differAfter(long index) {
        List<CompletableFuture<Boolean>> responses = network.configuration().get().memberIds().stream()
                .filter(member -> member != network.ownId())
                .map(member -> network.calls()
                        .quickCall(
                                member,
                                PeerRequest.newBuilder()
                                        .setChecksum(ChecksumRequest.newBuilder()
                                                .setIndex(index)
                                                .setResultsAfter(index)),
                                TIMEOUT)
                        .handle((response, failure) -> failure == null && differ(index, response.getChecksum())))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> responses.stream().anyMatch(CompletableFuture::join));
    }
}
