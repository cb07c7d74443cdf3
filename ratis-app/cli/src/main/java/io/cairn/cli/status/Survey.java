package io.cairn.cli.status;

import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.Status.Probes;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Queries the given endpoints, and each member as soon as any of them has listed it. All calls overlap, so a frozen peer
 * delays a diagnosis once instead of once for each kind of request. Thread-safe.
 */
final class Survey {
    /**
     * How long a peer has to respond once another peer has, unless the operator sets a timeout. The first response shows
     * that this process has loaded its network code, and a working peer needs far less than this.
     */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(2);

    private final CairnClient client;
    private final Duration timeout;
    private final boolean withProbes;
    private final CompletableFuture<Void> firstResponse = new CompletableFuture<>();
    private final Map<String, CompletableFuture<Response<PeerStatus>>> statuses = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Response<Probes>>> probes = new ConcurrentHashMap<>();

    /** @param withProbes whether {@link #probes} will be needed */
    Survey(CairnClient client, GlobalOptions options, boolean withProbes) {
        this.client = client;
        this.timeout = options.commandTimeoutOr(STRAGGLER_TIMEOUT);
        this.withProbes = withProbes;
    }

    /** Begins the queries, and returns the members like {@link Peers#allOrEndpoints}. */
    List<Peer> members() {
        List<CompletableFuture<Response<MemberList>>> lists = client.endpoints().stream()
                .map(endpoint -> withTimeout(Peers.start(endpoint, this::list)))
                .toList();
        client.endpoints().forEach(this::query);
        return Peers.allOrEndpoints(
                client,
                Peers.successes(
                        client.endpoints(),
                        lists.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<MemberList> list(String endpoint) {
        return client.members().async().listAt(endpoint).thenApply(list -> {
            Peers.endpoints(Peers.listed(client, list)).forEach(this::query);
            return list;
        });
    }

    private CompletableFuture<Response<PeerStatus>> query(String endpoint) {
        if (withProbes) {
            probes.computeIfAbsent(
                    endpoint, same -> Peers.start(endpoint, client.status().async()::probePeers));
        }
        return statuses.computeIfAbsent(
                endpoint,
                same -> withTimeout(Peers.start(endpoint, client.status().async()::peer)));
    }

    private <T> CompletableFuture<Response<T>> withTimeout(CompletableFuture<Response<T>> call) {
        call.thenAccept(response -> {
            if (response.isSuccess()) {
                firstResponse.complete(null);
            }
        });
        firstResponse.thenRun(() -> call.completeOnTimeout(
                new Response.Failure<>("no response within " + GoDuration.format(timeout)),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS));
        return call;
    }

    /** Returns the statuses in the order of the endpoints. */
    List<Response<PeerStatus>> statuses(List<String> endpoints) {
        return endpoints.stream().map(this::query).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    /** Returns the results of the probes of peers whose status has been received. */
    Map<Peer, Probes> probes(List<Peer> running) {
        return Peers.successes(
                running,
                running.stream()
                        .map(peer -> Objects.requireNonNull(probes.get(peer.endpoint()))
                                .join())
                        .toList());
    }
}
