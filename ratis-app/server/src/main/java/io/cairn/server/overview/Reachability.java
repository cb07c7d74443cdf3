package io.cairn.server.overview;

import io.cairn.api.admin.PeerProbe;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.TermRequest;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Calls every member at the address that the cluster knows. That includes this peer, which thereby learns whether that address
 * is still its own. Thread-safe; never blocks.
 *
 * @param advertisedUrl this peer's URL according to its settings
 */
public record Reachability(PeerNetwork network, String advertisedUrl)
        implements Supplier<CompletableFuture<ProbePeersResponse>> {
    /** The timeout of a probe. It allows one retransmission, and is short enough that a frozen peer does not delay a diagnosis. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1500);

    /**
     * Matches the details that Netty adds to an error message: the system call before the reason, and the socket
     * address after it.
     */
    private static final Pattern NETTY_DETAIL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+$");

    @Override
    public CompletableFuture<ProbePeersResponse> get() {
        List<CompletableFuture<PeerProbe>> probes = network.configuration().get().current().stream()
                .map(this::probe)
                .toList();
        return CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new))
                .thenApply(done -> ProbePeersResponse.newBuilder()
                        .setAdvertisedUrl(advertisedUrl)
                        .addAllProbes(
                                probes.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    /** Returns whether the cluster has an address for this peer that differs from the one in the peer's settings. */
    boolean hasMoved() {
        return network.configuration().get().current().stream()
                .anyMatch(member -> member.id() == network.ownId() && !advertisedUrl.endsWith("//" + member.address()));
    }

    private CompletableFuture<PeerProbe> probe(Participant member) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setTerm(TermRequest.getDefaultInstance());
        return network.calls()
                .quickCall(member.id(), request, REQUEST_TIMEOUT)
                .handle((response, failure) -> PeerProbe.newBuilder()
                        .setId(member.id())
                        .setAddress(member.address())
                        .setError(failure == null ? "" : reason(member, failure)))
                .thenCombine(
                        status(member),
                        (probe, status) ->
                                status.map(probe::setStatus).orElse(probe).build());
    }

    /**
     * Fetches a member's status through its peer port. Clients cannot query a member that has not opened its client
     * port yet.
     */
    private CompletableFuture<Optional<PeerStatusResponse>> status(Participant member) {
        return OverviewCollector.request(network, member.id())
                .thenApply(overview -> Optional.of(overview.getStatus()))
                .exceptionally(silent -> Optional.empty());
    }

    private static String reason(Participant member, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof PeerRefusalException refusal && refusal.reason() == Refusal.Reason.WRONG_TARGET
                ? "another member or another cluster responds there"
                : NETTY_DETAIL
                        .matcher(String.valueOf(cause.getMessage()).replace(member.address() + ": ", ""))
                        .replaceAll("");
    }
}
