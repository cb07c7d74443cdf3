package io.cairn.server.integrity;

import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProvenanceRequest;
import io.cairn.protocol.ProvenanceResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether the voters that agree with each other are independent enough to prove that a peer has diverged. For
 * example, if n2 copied its store from n1, the two may share the same corruption. They count as one voter, so their
 * agreement does not prove that n3 has diverged. Thread-safe and non-blocking.
 */
public final class IndependentMajority {
    /**
     * The timeout for a member's response. It equals the time that {@link DivergenceCheck} waits for a slow voter to
     * break a tie. A member that does not respond in time is not counted.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final CopySources own;
    private final PeerNetwork network;

    /** Starts serving the other members' requests. */
    public IndependentMajority(CopySources own, PeerNetwork network) {
        this.own = own;
        this.network = network;
        network.service()
                .serve(
                        CallCase.PROVENANCE,
                        request -> CompletableFuture.completedFuture(PeerResponse.newBuilder()
                                .setProvenance(ProvenanceResponse.newBuilder().addAllSources(own.sources()))));
    }

    /**
     * Returns whether these voters are still a majority if voters whose data was copied from the same source count as
     * one. Never fails.
     */
    public CompletableFuture<Boolean> areMajority(Set<Long> agreeing) {
        Map<Long, Set<Long>> sources = new ConcurrentHashMap<>();
        CompletableFuture<?>[] queries = agreeing.stream()
                .map(member -> sourcesOf(member).thenAccept(ids -> sources.put(member, ids)))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(queries)
                .handle((done, failure) -> network.configuration().get().isMajority(independent(sources)));
    }

    private CompletableFuture<Set<Long>> sourcesOf(long member) {
        if (member == network.ownId()) {
            return CompletableFuture.completedFuture(Set.copyOf(own.sources()));
        }
        PeerRequest.Builder request = PeerRequest.newBuilder().setProvenance(ProvenanceRequest.getDefaultInstance());
        return network.calls()
                .quickCall(member, request, TIMEOUT)
                .thenApply(response -> Set.copyOf(response.getProvenance().getSourcesList()));
    }

    /**
     * Selects members so that no two share a source. Originals are preferred to their copies, which have more sources.
     */
    private static Set<Long> independent(Map<Long, Set<Long>> sources) {
        List<Map.Entry<Long, Set<Long>>> members = new ArrayList<>(sources.entrySet());
        members.sort(Comparator.comparingInt(member -> member.getValue().size()));
        Set<Long> counted = new HashSet<>(Set.of(CopySources.UNKNOWN));
        Set<Long> independentMajority = new HashSet<>();
        for (Map.Entry<Long, Set<Long>> member : members) {
            if (Collections.disjoint(counted, member.getValue())) {
                counted.addAll(member.getValue());
                independentMajority.add(member.getKey());
            }
        }
        return independentMajority;
    }

    /** Returns the members from which this peer has copied its data. */
    CopySources copySources() {
        return own;
    }
}
